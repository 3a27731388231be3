/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The daemon's decisions about jobs. These functions read no file, no clock and no bus. The order of jobs, and which
 * are pruned, is decided in job-queue.h. */

#include "disk/lock-file.h"
#include "job-queue.h"

#define JOB_ATTEMPTS_MAX 2U /* units started for one job before it is called stuck */

/* These return the polkit action that a caller needs. The user who requested a job may cancel it with the same action,
 * and anybody else needs the one for a rollback. */
const char *job_action_to_start(const JobKind *kind, const JobOptions *options);
const char *job_action_to_cancel(const Job *j, uid_t uid);

/* Returns -EBUSY if a job runs or waits. `yielding` is a repetition that gives way to the request, or NULL. */
int job_check_idle(const JobQueue *q, const Job *yielding, Error **reterr) _must_check_;

/* Returns 0 if such a request may join the queue, -EBUSY if it would have to wait and does not, and -EINVAL if it is
 * refused. `lock` is this host's, and has no job if the host is not locked. */
int job_admit(const JobQueue *q, const Job *yielding, const JobKind *kind, const JobOptions *options,
              const HostLock *lock, Error **reterr) _must_check_;

/* Returns the stuck job for which a job of this kind is refused when its turn comes, or NULL. A stuck job is not tried
 * again while another one waits for its locks, so neither would end. */
const Job *job_blocked_by(const JobQueue *q, const JobKind *kind, const HostLock *lock);

/* For a running job that has no unit: returns the verb of the worker to start, or NULL if the job ends. */
const char *job_next_verb(const Job *j, TxnState log);

/* Returns whether canceling the job stops its unit, which was started with `verb` (NULL: by an earlier daemon). */
bool job_cancel_stops_unit(const Job *j, TxnState log, const char *verb);

/* The effect of "systemctl stop" on the job that the unit has requested. */
typedef enum StopEffect {
        STOP_CANCELS,                   /* the job's unit is stopped */
        STOP_CANCELS_SPARING_INSTALLER, /* the worker rolls back, or skips an installer run that is not awaited */
        STOP_WAITS,                     /* the job is already being canceled */
        STOP_LEAVES_JOB,                /* only the unit stops */
} StopEffect;

/* What the job log shows. All members are false if it cannot be read. */
typedef struct StopFacts {
        bool log_readable;
        bool installer_started; /* master_install.sh has been started in this job */
        bool installer_running;
        bool promoted; /* the job has passed its point of no return */
} StopFacts;

StopEffect job_stop_effect(const Job *j, const StopFacts *facts);

/* Returns whether "dhetcd cancel" only signals the worker, as a stop does. That is the case for the first call, unless
 * the installer is known to be running. */
bool job_cancel_spares_installer(const Job *j, const StopFacts *facts);

/* Returns the open job that is being canceled and has one of these nodes, or NULL. */
const Job *job_find_canceling(const JobQueue *q, char *const *nodes);

typedef struct JobResult {
        TxnState state;
        const Error *reason;          /* from the log, or why the unit failed; may be NULL */
        const Error *summary;         /* the worker's own words for a success; may be NULL */
        bool skipped_lock;            /* the job found nothing to do */
        bool went_back;               /* as txn_went_back() says */
        char *const *already_members; /* those of the job's nodes that it did not have to add */
        char *const *added_earlier;   /* those that the job which it repeats has added */
        bool displaced;               /* a job of another host has ended it */
        bool crashed;                 /* its worker has crashed */
} JobResult;

/* Returns the state in which the job ends, with its text in *ret_text. */
JobState job_ending(const Job *j, const JobResult *result, Error **ret_text);

/* Returns the stuck job that ends together with `j`, whose log has ended in this state, or NULL. */
Job *job_displaced_by(const JobQueue *q, const Job *j, TxnState log);

/* RecoverAll tries stuck jobs again unless another job, which may be about to end them, is open. */
bool job_queue_may_retry(const JobQueue *q);

/* RecoverAll starts no exchange of histories during an addition. The job has made one at its start, and the logins of
 * another would add to the few rejected ones that the job allows itself (see remote/reconnect.h). */
bool job_queue_may_exchange_history(const JobQueue *q);

/* These return -EINVAL if the job cannot be rolled back, by its record and by its log. The worker checks the rest. */
int job_check_rollback(const Job *j, Error **reterr) _must_check_;
int job_check_rollback_log(const Job *j, TxnState log, bool committed, Error **reterr) _must_check_;
