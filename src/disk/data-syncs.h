/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Times syncs like those of etcd's WAL, in a file without a name. A child process makes them, because a sync cannot be
 * interrupted, and so that the caller can do its other work meanwhile. */

#include <errno.h>
#include <stdint.h>
#include <sys/types.h>

#include "basic/error.h"

typedef struct DataSyncs {
        char *path; /* of the folder that is used */
        pid_t pid;
        int results; /* a pipe from the child */
        uint64_t deadline;
} DataSyncs;

#define DATA_SYNCS_NONE                                                                                                \
        { .results = -EBADF }

void data_syncs_done(DataSyncs *s);

/* Begins in the folder, or else in its nearest parent that exists. `path` is absolute and without symlinks. */
int data_syncs_start(const char *path, DataSyncs *s, Error **reterr) _must_check_;

/* Waits for the child, and returns the median and the number of its syncs. Fails if too few have ended in time. */
int data_syncs_finish(DataSyncs *s, uint64_t *ret_usec, unsigned *ret_count, Error **reterr) _must_check_;
