/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* JOBS-DIR/ID/job.json. Only dhetcdd writes it. */

#include <errno.h>

#include "basic/record.h"

typedef enum JobState {
        JOB_QUEUED,
        JOB_RUNNING,
        JOB_SUCCEEDED,
        JOB_REFUSED, /* nothing was changed */
        JOB_ROLLED_BACK,
        JOB_FAILED, /* what it has done can neither be undone nor be finished by itself */
        JOB_STUCK,
        JOB_CANCELED, /* before anything was changed */
        JOB_RESCUED,  /* it was stuck, and a rescue took its place */
        _JOB_STATE_MAX,
        _JOB_STATE_INVALID = -EINVAL,
} JobState;

const char *job_state_to_string(JobState s);
JobState job_state_from_string(const char *s); /* _JOB_STATE_INVALID */
static inline bool job_state_is_open(JobState s) {
        return s == JOB_QUEUED || s == JOB_RUNNING;
}

/* What was requested. Every host of the job keeps a copy, from which it can take the job over. */
typedef struct JobOrder {
        Pool *pool;
        const char *job;
        const char *kind;
        char *const *nodes;
        const json_t *options; /* by name; the kind's traits list them */
        int64_t uid;           /* -1: unknown */
        const char *user;
        uint64_t queued_usec;
} JobOrder;
DECLARE_RECORD(JobOrder, job_order);

typedef struct JobRecord {
        Pool *pool;
        JobOrder order;
        uint64_t ended_usec;
        const char *state; /* the name of a JobState */
        const char *text;
        bool cancel;
        const char *taken_over_from;
        bool revert;
        const char *why_revert;
        const char *stuck_text;
        bool recover;
        const char *without;
} JobRecord;
DECLARE_RECORD(JobRecord, job_record);
