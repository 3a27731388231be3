/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-policy.h"

#include "basic/advice.h"
#include "basic/names.h"
#include "guidance/job-command.h"
#include "kinds/kinds.h"
#include "systemd/polkit.h"

static Error *stuck_text(const Job *j, const Error *why) {
        return error_new("%s", why,
                         advise("The job is retried every 5 minutes by dhetcd-recover.timer. To retry as soon as the "
                                "cause is fixed, run",
                                "dhetcd recover %s", j->id));
}

/* ---- authorization ---- */

/* Even the checks of the installer run programs as the owner of its directory. */
const char *job_action_to_start(const JobKind *kind, const JobOptions *options) {
        if (options->installer_dir)
                return job_kind_from_string("install")->action;
        return kind->action;
}

const char *job_action_to_cancel(const Job *j, uid_t uid) {
        return uid == j->record.order.uid ? job_action_to_start(j->kind, &j->record.order.options) : POLKIT_ROLLBACK;
}

/* ---- requests ---- */

int job_check_idle(const JobQueue *q, const Job *yielding, Error **reterr) {
        const Job *ahead = job_queue_next(q);
        _cleanup_free_ char *what = NULL;

        if (!ahead || (ahead == yielding && job_queue_open(q) == 1))
                return 0;

        what = job_phrase(ahead->kind->doing, ahead->record.order.nodes);
        return fail(reterr, -EBUSY, "Job %s (%s) is %s", ahead->id, what, job_state_to_string(ahead->state),
                    advise("Wait for it to finish", "dhetcd watch %s", ahead->id));
}

/* The job that has locked this host must be the named one, and stuck. A job of another host is taken over first, so
 * that its host does not go on with it when it comes back. */
static int check_job_to_end(const JobQueue *q, const JobKind *kind, const JobOptions *options, const HostLock *lock,
                            Error **reterr) {
        const char *named = options->ends_job;
        JobCommand ending = { kind->name, *options };
        const Job *j;

        ending.options.ends_job = lock->job;
        ending.options.confirmed = false; /* The operator has not seen the plan for that command. */

        if (lock->job && !job_queue_find(q, lock->job))
                return fail(reterr, -EINVAL, "This host is locked by job %s of %s", lock->job, lock->coordinator,
                            advise("Take it over first", "dhetcd recover --takeover %s", lock->job));
        if (lock->job && !streq(lock->job, named))
                return fail(
                        reterr, -EINVAL, "This host is locked by job %s of %s", lock->job, lock->coordinator,
                        advise_job(/* host= */ NULL, PURPOSE("To end that job with the %s, run", kind->name), &ending));
        if (!named)
                return 0;

        j = job_queue_find(q, named);
        if (!j)
                return fail(reterr, -EINVAL, "Job %s is unknown on this host", named,
                            advise_text("Omit it from the command"));
        if (j->state != JOB_STUCK)
                return fail(reterr, -EINVAL, "Job %s is %s, not stuck", named, job_state_to_string(j->state),
                            advise_text("Omit it from the command"));
        return 0;
}

int job_admit(const JobQueue *q, const Job *yielding, const JobKind *kind, const JobOptions *options,
              const HostLock *lock, Error **reterr) {
        if (!kind->queues || options->no_wait) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = job_check_idle(q, yielding, &why);
                if (r < 0)
                        return fail(reterr, r, "%s", CAUSE(why, r),
                                    kind->queues ? advise_text("To queue the job instead, omit --no-wait") : NULL);
        }
        if (kind->leaves_out)
                return check_job_to_end(q, kind, options, lock, reterr);
        return 0;
}

/* Neither of its two hosts has the log of all steps. */
static int refuse_taken_over(const Job *j, Error **reterr) {
        _cleanup_free_ char *nodes = strv_join(j->record.order.nodes, " && dhetcd remove ");

        return fail(reterr, -EINVAL, "Job %s was ended by a takeover, and cannot be rolled back", j->id,
                    advise("To take its nodes out of the cluster", "dhetcd remove " SHELL_TEXT, nodes));
}

int job_check_rollback(const Job *j, Error **reterr) {
        if (!job_adds_members(j->kind) || j->kind->removes)
                return fail(reterr, -EINVAL, "Job %s (%s) cannot be rolled back: only an addition can", j->id,
                            j->kind->name);
        if (job_state_is_open(j->state))
                return fail(reterr, -EINVAL, "Job %s is %s", j->id, job_state_to_string(j->state),
                            advise("To stop it and roll it back, run", "dhetcd cancel %s", j->id));
        if (j->state == JOB_STUCK)
                return fail(reterr, -EINVAL, "Job %s is stuck", j->id,
                            advise("Recover it first", "dhetcd recover %s", j->id));
        if (j->record.taken_over_from && j->state != JOB_ROLLED_BACK)
                return refuse_taken_over(j, reterr);
        return 0;
}

int job_check_rollback_log(const Job *j, TxnState log, bool committed, Error **reterr) {
        if (j->state == JOB_SUCCEEDED && log == TXN_SUCCEEDED && !committed)
                return fail(reterr, -EINVAL,
                            "Job %s has no promotion in this host's log: there is nothing to roll back here", j->id,
                            advise_text("If another host has taken it over, remove its nodes instead"),
                            advise("For details, run", "dhetcd history"));
        if (j->state == JOB_RESCUED || log == TXN_EMPTY || log == TXN_ROLLED_BACK ||
            (txn_state_is_final(log) && !committed))
                return fail(reterr, -EINVAL, "Job %s is %s: there is nothing to roll back", j->id,
                            job_state_to_string(j->state));
        return 0;
}

/* ---- workers ---- */

const Job *job_blocked_by(const JobQueue *q, const JobKind *kind, const HostLock *lock) {
        const Job *holder = job_queue_find(q, lock->job);

        return !kind->ignores_stuck && holder && holder->state == JOB_STUCK ? holder : NULL;
}

const char *job_next_verb(const Job *j, TxnState log) {
        /* A rollback that is stuck is retried like any job, and goes on backwards from its log. */
        if (j->record.revert && j->attempts == 0 && log != TXN_ROLLED_BACK && log != TXN_STUCK)
                return "revert";

        switch (log) {
        case TXN_EMPTY:
                return j->attempts == 0 && !j->record.cancel ? "run" : NULL;
        case TXN_RUNNING:
        case TXN_UNDOING:
        case TXN_FORWARD:
                return j->attempts < JOB_ATTEMPTS_MAX ? "recover" : NULL;
        case TXN_STUCK:
                return j->record.recover ? "retry" : NULL;
        default:
                return NULL;
        }
}

bool job_cancel_stops_unit(const Job *j, TxnState log, const char *verb) {
        if (j->record.revert || streq(verb, "recover") || streq(verb, "retry"))
                return false;
        return log == TXN_EMPTY || log == TXN_RUNNING || (log == TXN_FORWARD && j->kind->runs_installer);
}

static bool is_canceled_outright(const Job *j) {
        return j->record.cancel && !j->record.spare_installer;
}

bool job_cancel_spares_installer(const Job *j, const StopFacts *facts) {
        if (!j->kind->runs_installer || j->cancel_was_called || is_canceled_outright(j))
                return false;
        return !facts->installer_running;
}

StopEffect job_stop_effect(const Job *j, const StopFacts *facts) {
        if (j->record.revert || is_canceled_outright(j))
                return STOP_WAITS;
        if (!j->kind->runs_installer || j->state == JOB_QUEUED)
                return STOP_CANCELS;

        /* The installer has to complete what it has started, even if the last promotion overtook an earlier request. */
        if (facts->promoted && facts->installer_started)
                return STOP_LEAVES_JOB;
        if (j->record.cancel)
                return STOP_WAITS;
        if (facts->installer_running || !facts->log_readable)
                return STOP_LEAVES_JOB;
        return STOP_CANCELS_SPARING_INSTALLER;
}

const Job *job_find_canceling(const JobQueue *q, char *const *nodes) {
        for (size_t i = 0; i < q->n; i++) {
                const Job *j = q->jobs[i];

                STRV_FOREACH (node, nodes)
                        if (j->record.cancel && job_state_is_open(j->state) &&
                            strv_contains(j->record.order.nodes, *node))
                                return j;
        }
        return NULL;
}

bool job_queue_may_retry(const JobQueue *q) {
        return !job_queue_next(q);
}

bool job_queue_may_exchange_history(const JobQueue *q) {
        const Job *j = job_queue_running(q);

        return !j || !j->kind->adds || j->record.recover || j->record.revert;
}

/* ---- the end ---- */

/* Caller frees. */
static char *list_own_nodes(const Job *j, const JobResult *result) {
        _cleanup_strv_ char **nodes = NULL;

        STRV_FOREACH (node, j->record.order.nodes)
                if (!strv_contains(result->already_members, *node))
                        strv_append(&nodes, *node);
        return strv_join_and(nodes);
}

static JobState rollback_ending(const Job *j, const JobResult *result, Error **ret_text) {
        _cleanup_free_ char *nodes = list_own_nodes(j, result);

        if (result->state == TXN_FAILED && result->went_back) {
                *ret_text = error_new("removed from the cluster: %s; %s", nodes,
                                      result->reason ?: PLAIN("see its journal"));
                return JOB_FAILED;
        }

        switch (result->state) {
        case TXN_ROLLED_BACK:
                *ret_text = error_new("removed %s from the etcd cluster", nodes);
                return JOB_ROLLED_BACK;
        case TXN_SUCCEEDED:
        case TXN_FAILED:
                *ret_text = error_new("the rollback was refused: %s", result->reason ?: PLAIN("see its journal"));
                return result->state == TXN_FAILED ? JOB_FAILED : JOB_SUCCEEDED;
        default:
                *ret_text = error_new("%s", result->reason ?: PLAIN("stuck"),
                                      advise("When the cause is fixed, run", "dhetcd recover %s", j->id));
                return JOB_STUCK;
        }
}

static Error *removal_text(const Job *j) {
        const char *node = j->record.order.nodes[0], *old = j->record.order.options.old;

        if (!old)
                return error_new("removed %s from the etcd cluster", node);
        if (streq(old, node))
                return error_new("replaced the etcd member on %s with a new one", node);
        return error_new("replaced %s with %s in the etcd cluster", old, node);
}

static Error *success_text(const Job *j, const JobResult *result) {
        _cleanup_free_ char *nodes = list_own_nodes(j, result), *earlier = strv_join_and(result->added_earlier);

        if (*earlier && result->skipped_lock)
                return error_new("added %s to the etcd cluster", earlier);
        if (result->summary)
                return error_copy(result->summary);
        if (j->kind->rehearses && result->skipped_lock)
                return error_new("a partial rehearsal: %s: %s", nodes, j->kind->already);
        if (job_adds_members(j->kind) && !j->kind->removes && !result->skipped_lock)
                return error_new("added %s to the etcd cluster", nodes);
        if (j->kind->removes && !result->skipped_lock)
                return removal_text(j);
        return error_new("%s: %s", nodes,
                         result->skipped_lock && j->kind->already ? j->kind->already : j->kind->job_did);
}

static Error *open_log_text(const Job *j, const Error *reason) {
        _cleanup_free_ Error *why = error_new("it could be neither completed nor rolled back (%s)", reason);

        return stuck_text(j, why);
}

JobState job_ending(const Job *j, const JobResult *result, Error **ret_text) {
        const Error *reason = result->reason;

        if (result->displaced) {
                *ret_text = error_copy(reason ?: PLAIN("another job has ended it"));
                return JOB_RESCUED;
        }

        if (j->record.revert)
                return rollback_ending(j, result, ret_text);

        /* A crash is no refusal. However, only a refused takeover can be requested again. */
        if (result->crashed && !j->record.taken_over_from &&
            (result->state == TXN_EMPTY || result->state == TXN_REFUSED)) {
                *ret_text =
                        error_new("%s%s; nothing was changed", result->state == TXN_EMPTY ? "the worker crashed: " : "",
                                  reason, advise("For details, run", "journalctl -u " DHETCD_JOB_UNIT, j->id));
                return JOB_FAILED;
        }

        switch (result->state) {
        case TXN_SUCCEEDED:
                *ret_text = success_text(j, result);
                return JOB_SUCCEEDED;
        case TXN_ROLLED_BACK:
                *ret_text = error_copy(reason ?: PLAIN("rolled back"));
                return JOB_ROLLED_BACK;
        case TXN_FAILED:
                *ret_text = error_copy(reason ?: PLAIN("failed"));
                return JOB_FAILED;
        case TXN_REFUSED:
                if (j->record.cancel) {
                        *ret_text = error_new("nothing was changed");
                        return JOB_CANCELED;
                }
                *ret_text = error_copy(reason ?: PLAIN("refused by a check; nothing was changed"));
                return JOB_REFUSED;
        case TXN_EMPTY:
                if (j->record.cancel) {
                        *ret_text = error_new("it had not started, and nothing was changed");
                        return JOB_CANCELED;
                }
                *ret_text = error_new("the worker exited before it started the job%s%s", reason ? ": " : "", reason,
                                      reason ? NULL : advise("For details, run", "journalctl -u dhetcdd"));
                return JOB_REFUSED;
        case TXN_STUCK:
                *ret_text = stuck_text(j, reason ?: PLAIN("stuck"));
                return JOB_STUCK;
        default: /* The log is still open, and its recovery has ended too. */
                *ret_text = open_log_text(j, reason ?: PLAIN("the worker exited"));
                return JOB_STUCK;
        }
}

Job *job_displaced_by(const JobQueue *q, const Job *j, TxnState log) {
        Job *named = job_queue_find(q, j->record.order.options.ends_job);

        if (!j->kind->leaves_out || !named || (log != TXN_SUCCEEDED && log != TXN_FAILED))
                return NULL;

        /* The stuck job may have been asked to recover meanwhile; then it waits for this one. */
        return named->state == JOB_STUCK || named->state == JOB_RUNNING ? named : NULL;
}
