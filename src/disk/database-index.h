/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdint.h>

/* Returns the raft index of the last entry that an etcd database contains, which etcd calls its consistent index.
 * Returns 0 if the file cannot be read or has no such index. No etcd may be writing to the file. */
uint64_t database_read_index(int fd);
