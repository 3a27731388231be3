/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The host's one lock, a file: it survives every crash, and says whose it is. */

#include <stdint.h>

#include "basic/names.h"
#include "basic/record.h"
#include "protocol/roster.h"

#define HOST_LOCK_PATH DHETCD_HOST_DIR "/lock.json"

typedef struct HostLock {
        Pool *pool;
        const char *job, *coordinator;
        uint64_t since_usec;
        const char *holder; /* 0.1.0 wrote this in place of the coordinator */
} HostLock;
DECLARE_RECORD(HostLock, lock_file);

void host_lock_done(HostLock *lock);
int host_lock_read(HostLock *ret, Error **reterr) _must_check_; /* 1 if locked, 0 if not */

/* The host's copy of a job's plan, from which another host can end the job. Caller frees. */
char *host_plan_path(const char *job);
bool host_plan_find(const char *job, PortablePlan *ret); /* false if there is none, or it cannot be read */

/* How a job ended on this host. */
typedef struct HostOutcome {
        Pool *pool;
        const char *outcome;
        const char *by; /* the address of the host that ended the job */
        uint64_t time_usec;
} HostOutcome;
DECLARE_RECORD(HostOutcome, outcome_file);

char *host_outcome_path(const char *job);

/* Returns whether the job has ended here. An unreadable record counts as an end, and leaves *ret empty. */
bool host_outcome_find(const char *job, HostOutcome *ret);

/* Checks that the host's copy of a job's plan and its outcome can be read, where they exist. */
int host_records_check(const char *job, Error **reterr) _must_check_;
