/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Replaces src/basic/threads.c, so that every run makes its calls in the same order. */

#include "basic/threads.h"

void run_in_parallel(void (*function)(void *item), void *items, size_t n, size_t size) {
        for (size_t i = 0; i < n; i++)
                function((char *) items + i * size);
}
