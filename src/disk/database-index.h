/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "basic/cleanup.h"
#include "protocol/host-answers.h"

/* Returns the raft index of the last entry that an etcd database contains, which etcd calls its consistent index.
 * Returns 0 if the file cannot be read or has no such index. No etcd may be writing to the file. */
uint64_t database_read_index(int fd);

typedef struct DatabaseState {
        uint64_t index, auth_revision;
        bool auth_enabled;
        uint64_t leases[DATABASE_LEASES_MAX]; /* the lowest IDs, in ascending order */
        size_t n_leases;
} DatabaseState;

/* Reads the last committed transaction of a database, which etcd may be using. Returns -EAGAIN if etcd has committed
 * another one meanwhile, and -EBADMSG if the file is not a readable etcd database. */
int database_read_state(int fd, DatabaseState *ret) _must_check_;
