/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The policy for waiting out short faults. work_patience() decides whether a job waits. work_retry() applies that
 * decision to etcd and the checks, and remote/reconnect.h applies it to logins. */

#include "work.h"

typedef int (*Attempt)(Work *w, void *userdata, Error **reterr);

typedef struct Retry {
        uint64_t timeout;                /* counted from the first failure */
        uint64_t interval;               /* 0: POLL_INTERVAL */
        bool (*is_transient)(int error); /* NULL: every error is */
        bool announce;                   /* the first failure is logged as progress */
        bool expects_outage;             /* the job's patience does not extend the timeout */
} Retry;

/* Returns how long the job waits for a fault to pass at this moment: FAULT_PATIENCE or 0. */
uint64_t work_patience(const Work *w);

/* Ends the job's patience. This happens when one wait has run out, so that further waits for the same fault do not
 * add to Deephaven's downtime. */
void work_stop_waiting(Work *w);

/* Applies the policy to all logins that the job makes from now on. */
void work_retry_logins(Work *w);

/* Repeats an attempt until it returns 0 or more, which is then returned. Returns the attempt's last error when that is
 * not transient or the time is up, and -ECANCELED or -ESHUTDOWN at once. After an error that indicates an outage
 * according to etcd_error_is_transient(), the timeout is at least the job's patience. */
int work_retry(Work *w, const Retry *retry, Attempt attempt, void *userdata, Error **reterr) _must_check_;

/* Repeats an attempt only after such errors, and only if the job has patience. */
int work_wait_out(Work *w, Attempt attempt, void *userdata, Error **reterr) _must_check_;

/* A wait with a fixed deadline, which the job's patience neither extends nor shortens. */
typedef struct Poll {
        uint64_t until;    /* CLOCK_BOOTTIME */
        uint64_t interval; /* 0: POLL_INTERVAL */
        bool reports;      /* The reason for the wait is logged, and shown in the unit's status. */
} Poll;

/* Repeats a query for as long as it returns 0, and returns its other results at once. Returns 0 at the deadline, with
 * the reason that the query has last given in *reterr. The query runs at least once. */
int work_poll(Work *w, const Poll *poll, Attempt query, void *userdata, Error **reterr) _must_check_;
