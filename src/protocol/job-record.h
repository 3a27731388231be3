/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* JOBS-DIR/ID/job.json. Only dhetcdd writes it. */

#include <errno.h>

#include "basic/problem.h"
#include "job-options.h"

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

/* A rollback that the operator has requested (`reverted`) is not a failure. */
static inline bool job_went_wrong(JobState s, bool reverted) {
        return s == JOB_REFUSED || s == JOB_FAILED || s == JOB_STUCK || (s == JOB_ROLLED_BACK && !reverted);
}

/* Who asked for something. */
typedef struct Requester {
        const char *user;   /* NULL: no person is known */
        const char *unit;   /* the service that made the call, or NULL */
        const char *reason; /* the text of --reason=, or NULL */
} Requester;
DECLARE_RECORD_PART(Requester, requester);

/* Returns "alice", "alice through dhetcd-add@dh2.service" or "dhetcd-backup.service (no person is known)"; NULL if
 * neither is known. The caller frees it. */
char *requester_to_string(const Requester *requester);

/* Like requester_to_string(), but followed by " (reason: TEXT)" if there is a reason. Never returns NULL. */
char *requester_with_reason(const Requester *requester);

#define JOB_REASON_MAX 200U /* bytes */

/* Accepts one line of printable UTF-8 text. */
int job_reason_check(const char *reason, Error **reterr) _must_check_;

typedef struct RecordedEnd {
        const char *state, *text; /* NULL until the end */
        uint64_t ended_usec;
} RecordedEnd;
DECLARE_RECORD_PART(RecordedEnd, recorded_end);

/* A request to roll back a finished job. */
typedef struct JobRollback {
        Requester requested_by;
        bool force;
        uint64_t queued_usec;
        RecordedEnd end;
} JobRollback;
DECLARE_RECORD_PART(JobRollback, job_rollback);

/* What was requested. Every host of the job keeps a copy, from which it can take the job over. */
typedef struct JobOrder {
        Pool *pool;
        const char *job;
        const char *kind;
        char *const *nodes;
        JobOptions options;
        int64_t uid; /* the account that made the call, root for a unit; -1: unknown */
        const char *user;
        const Requester *requested_by; /* NULL before 1.2.0 */
        char *const *units;            /* whose journals show the job; NULL before 1.6.0 */
        uint64_t queued_usec;
} JobOrder;
DECLARE_RECORD(JobOrder, job_order);

typedef struct JobRecord {
        Pool *pool;
        JobOrder order;
        char *const *requesting_units; /* the instances of dhetcd-add@ and dhetcd-scheduled@ that wait for the job */
        uint64_t ended_usec;
        const char *state; /* the name of a JobState */
        const char *text;
        const char *text_prefix; /* the warning that was put before the result, with its separator; NULL up to 1.7.0 */
        bool cancel;             /* the job was asked to roll back */
        bool spare_installer; /* the cancel request neither terminates the installer nor skips a run that is awaited */
        bool stopped;         /* its unit or command was stopped, even if that has left the job running */
        const char *repeated_by;     /* the job that repeats this interrupted one */
        const char *not_repeated;    /* why no job does, or why this repetition was canceled; it follows "because" */
        const char *taken_over_from; /* the address of the job's own host, if this is another one */
        bool revert;                 /* the job has succeeded, and is being rolled back */
        const char *why_revert;
        const char *stuck_text; /* the text of the stuck job, before it was asked to recover */
        bool recover;
        const char *without; /* the host that the recovery leaves out, or NULL */
        const Requester *taken_over_by;
        const RecordedEnd *own_end;   /* how the job itself ended, once a rollback was requested */
        const JobRollback *rollbacks; /* oldest first */
        size_t n_rollbacks;
        const Error *problem; /* of the newest result; NULL while the job is open, and up to 1.2.0 */
} JobRecord;
DECLARE_RECORD(JobRecord, job_record);

Requester job_order_requester(const JobOrder *order);

/* Returns who asked for the present work: for the rollback that runs, else for the job. */
Requester job_record_requester(const JobRecord *record);

/* Returns whether the present work was requested with --force. */
bool job_record_forces(const JobRecord *record);

/* Returns the newest result: that of a rollback that has ended, else the job's text. */
const char *job_record_last_words(const JobRecord *record);
