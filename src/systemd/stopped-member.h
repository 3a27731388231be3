/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The files of a member that a job has stopped: the drop-in that blocks the start of dh-etcd.service, and the list of
 * the units that stopped with it. host/member.c makes them, and Unlock clears what a job has left.
 *
 * The drop-in asserts that it does not exist itself. So systemd needs a reload to obey a new block, but none to start
 * etcd once the block is lifted. */

#include "basic/names.h"
#include "basic/record.h"

#define START_BLOCK_FOLDER "/etc/systemd/system/" DH_ETCD_UNIT ".d"
#define START_BLOCK_PATH START_BLOCK_FOLDER "/zz-dhetcd-restore.conf" /* the name that 1.1.0 gave it */

/* The step of the calls that stop a removed member. It also names the directory to which its data is moved. */
#define MEMBER_RETIRE_STEP "remove-stop"

typedef enum BlockScope {
        BLOCK_ACROSS_BOOTS,
        BLOCK_UNTIL_BOOT, /* for work after which, wherever it is cut short, a boot starts the right etcd or none */
} BlockScope;

/* Writes a drop-in, and creates its directory if necessary. All users can read both. */
int drop_in_write(const char *folder, const char *path, const char *text, Error **reterr) _must_check_;

const char *start_block_path(BlockScope scope);

/* A block across boots takes the place of an earlier job's. */
int start_block_set(const char *job, BlockScope scope, Error **reterr) _must_check_;

/* Makes a block that an earlier job has left this job's own, if there is one. */
int start_block_adopt(const char *job, Error **reterr) _must_check_;

/* Lifts the job's blocks. With BLOCK_UNTIL_BOOT one across boots stays. Returns 1 if the job had any. */
int start_block_lift(const char *job, BlockScope scope, Error **reterr) _must_check_;

/* Lifts the job's blocks, and puts back the one that it has found. Returns 1 if the job had any. */
int start_block_undo(const char *job, Error **reterr) _must_check_;

/* The list belongs to the host, because the job that starts the member may have ended the one that stopped it. */
typedef struct StoppedUnits {
        Pool *pool;
        char *const *units;
} StoppedUnits;
DECLARE_RECORD(StoppedUnits, stopped_units);

int stopped_units_add(char *const *units, Error **reterr) _must_check_;
int stopped_units_find(StoppedUnits *ret, Error **reterr) _must_check_; /* 1, or 0 if there is no list */
int stopped_units_forget(Error **reterr) _must_check_;
