/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/error.h"

/* Returns the last complaints of a new node's etcd since that time (CLOCK_REALTIME), with the way out if it is known.
 * Returns NULL if it has logged none. Caller frees. */
Error *join_failure_text(uint64_t since);

/* Returns the last lines that dh-etcd has logged since that time, or NULL. Caller frees. */
char **join_failure_lines(uint64_t since);
