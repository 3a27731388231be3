/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The backups that jobs keep: JOBS-DIR/JOB/etcd.snapshot, which with [backup] Directory= is a link to DIRECTORY/JOB. */

#include <stdint.h>

#include "basic/cleanup.h"
#include "protocol/job-kind.h"

typedef struct StoredBackup {
        char job[JOB_ID_DIGITS + 1];
        uint64_t usec; /* when it was made; 0: there is none */
        bool proved;
} StoredBackup;

/* Finds the newest backup whose proof has not failed; with `proved`, the newest that has passed one. */
void backup_store_newest(const char *jobs_dir, bool proved, StoredBackup *ret);
/* Records the result of a proof of a job's backup. */
int backup_store_mark(const char *jobs_dir, const char *job, bool good) _must_check_;

/* Makes DIRECTORY/JOB and returns its path, after removing the folders there that this host has made for jobs which it
 * no longer has. Others stay: they may be all that is left of an earlier installation. */
int backup_store_make_folder(const char *state_dir, const char *directory, const char *job, char **ret,
                             char **reterr) _must_check_;
