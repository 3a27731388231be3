/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "basic/error.h"
#include "protocol/host-answers.h"

#define DATABASE_ATTEMPTS 200U /* A read takes far less time than there is between two commits. */

/* Returns a descriptor of the database in a data directory, or a negative errno. */
int database_open(const char *data_dir, Error **reterr) _must_check_;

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

/* Lists the IDs of the members that the cluster has removed, in hexadecimal. etcd may be using the database. */
int database_read_removed(int fd, char ***ret) _must_check_;
