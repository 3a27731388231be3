/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stddef.h>

/* Calls a function for each of n items of that size, all at the same time, and waits for the calls. An item for which
 * no thread can be started is handled in the calling thread. */
void run_in_parallel(void (*function)(void *item), void *items, size_t n, size_t size);
