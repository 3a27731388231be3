/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "transitions.h"

#include "basic/advice.h"
#include "basic/event.h"
#include "dhetcdd/account-headline.h"
#include "dhetcdd/job-account.h"
#include "dhetcdd/job-repetition.h"
#include "dhetcdd/job-view.h"
#include "guidance/next-steps-text.h"
#include "protocol/backup-catalog.h"
#include "protocol/status-text.h"
#include "units.h"

static const struct {
        EventKind kind;
        int priority;
} endings[_JOB_STATE_MAX] = {
        [JOB_SUCCEEDED] = { EVENT_JOB_SUCCEEDED, LOG_NOTICE },
        [JOB_REFUSED] = { EVENT_JOB_REFUSED, LOG_ERR },
        [JOB_ROLLED_BACK] = { EVENT_JOB_ROLLED_BACK, LOG_WARNING },
        [JOB_FAILED] = { EVENT_JOB_FAILED, LOG_ERR },
        [JOB_STUCK] = { EVENT_JOB_STUCK, LOG_CRIT },
        [JOB_CANCELED] = { EVENT_JOB_CANCELED, LOG_NOTICE },
        [JOB_RESCUED] = { EVENT_JOB_RESCUED, LOG_NOTICE },
};

static int end_priority(JobState state, const JobView *view) {
        return state == JOB_REFUSED && view->notes.preview ? LOG_NOTICE : endings[state].priority;
}

/* The job does not have its new state yet. */
static void log_account(const Job *j, JobState state, JobView *view) {
        _cleanup_free_ char *text = NULL;

        view->record.state = job_state_to_string(state);
        view->record.problem = j->record.problem;
        view->record.text = j->record.problem->text;
        view->record.text_prefix = j->record.text_prefix;
        job_view_add_account(view, /* with_restricted= */ true);
        if (view->n_account == 0 && !view->causes && !job_has_next_steps(view))
                return;

        text = job_view_account_text(view);
        log_event(EVENT_JOB_ACCOUNT, state == JOB_FAILED ? LOG_WARNING : LOG_NOTICE, JOB_CONTEXT(j),
                  JOB_SUMMARY_TITLE("%s") "\n%.*s", j->id, (int) strlen(text) - 1, text);
}

/* The timer runs on every member, but only one of them makes the night's backup. A former member reports the first
 * night that it skips. */
static bool was_idle_night(const JobQueue *q, const Job *j, JobState state, const JobView *view) {
        const Job *previous = NULL;

        if (state != JOB_SUCCEEDED || !streq(j->record.order.options.reason, BACKUP_NIGHTLY) || view->notes.backup)
                return false;
        if (!streq(j->record.problem->text, NIGHT_OF_FORMER_MEMBER))
                return true;

        for (size_t i = 0; i < q->n && q->jobs[i] != j; i++)
                if (q->jobs[i]->state == JOB_SUCCEEDED &&
                    streq(q->jobs[i]->record.order.options.reason, BACKUP_NIGHTLY))
                        previous = q->jobs[i];
        return previous && streq(previous->record.text, NIGHT_OF_FORMER_MEMBER);
}

void job_end(JobStore *s, Job *j, JobState state, const Error *result) {
        const char *text = result->text;
        /* A retry that fails in the same way is logged at info level. No failed retry notifies anybody. */
        bool again = state == JOB_STUCK && streq(text, j->record.stuck_text),
             known = state == JOB_STUCK && j->record.stuck_text;
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_free_ char *end = NULL;

        if (state == JOB_STUCK) /* a host that was not booted since dhetcd was installed has not started it yet */
                start_recovery_timer(s->bus);
        else
                job_close_rollback(j, state, text);
        j->record.ended_usec = now_real();
        job_set_problem(j, result);
        if (!again) {
                job_view_build(j, s->dir, &view);
                log_account(j, state, &view);
        }
        if (view.warning)
                log_event(EVENT_SERVICES_DOWN, LOG_ERR, JOB_CONTEXT(j), "%s. For details, run: dhetcd show %s",
                          view.warning, j->id);
        end = job_describe_end(j->id, state, &view);
        /* In the journal before the signal: who follows both has the last line when notified of the end. */
        log_event(endings[state].kind, again ? LOG_INFO : end_priority(state, &view), JOB_CONTEXT(j), "%s: %s", end,
                  view.cause ?: text);

        /* The notification comes before the new state is stored, so that a crash may repeat it but cannot lose it. */
        if (!known && !was_idle_night(&s->queue, j, state, &view))
                start_notify_unit(s->bus, j);
        store_set_job(s, j, state, text);
        store_wake(s);
}

void job_end_refused_rollback(JobStore *s, Job *j, JobState state, const Error *result) {
        const char *text = result->text;

        if (!j->record.own_end) /* dhetcd 1.1.0 began the rollback, and has overwritten the job's end. */
                return job_end(s, j, state, result);

        job_close_rollback(j, JOB_REFUSED, text);
        j->record.why_revert = NULL;
        j->record.stuck_text = NULL;
        j->record.ended_usec = j->record.own_end->ended_usec;
        job_set_problem(j, result);

        log_event(endings[state].kind, endings[state].priority, JOB_CONTEXT(j), "Job %s is unchanged, because %s",
                  j->id, text);
        store_set_job(s, j, state, j->record.own_end->text ?: "");
        store_wake(s);
}

void job_log_request(const Job *j, char *const *nodes, char *const *units, Requester by) {
        _cleanup_free_ char *what = job_phrase(j->kind->doing, nodes), *who = NULL;

        by.reason = j->record.order.options.request_reason;
        who = requester_with_reason(&by);
        log_event(EVENT_JOB_QUEUED, LOG_NOTICE,
                  &(EventContext){ .job = j->id, .job_units = units, .requester = by.user, .reason = by.reason },
                  "Job %s: %s, requested by %s%s%s", j->id, what, who,
                  j->record.order.options.repeats ? "; it repeats job " : "", j->record.order.options.repeats ?: "");
}

static int add_new_job(JobStore *s, Job *j, const Requester *by, const char *text, Error **reterr) {
        int r, k;

        job_set_requester(j, by);
        job_set_text(j, text);
        r = job_save(j, s->dir, reterr);
        if (r < 0) { /* the caller learns that there is no such job: none may turn up later */
                k = job_remove_refused(s->dir, j->id);
                if (k < 0)
                        log_event(EVENT_RECORD_FAILED, LOG_ERR, &(EventContext){ .job = j->id, .error = k },
                                  "Job %s was not accepted, but %s/%s cannot be removed (%s), so the next start of "
                                  "dhetcdd may run it. Remove it: rm -r %s/%s",
                                  j->id, s->dir, j->id, strerror(-k), s->dir, j->id);
                return r;
        }
        r = job_queue_add(&s->queue, j);
        if (r < 0)
                return r;

        job_log_request(j, j->record.order.nodes, j->record.order.units, *by);
        store_report_job(s, j);
        store_wake(s);
        return 0;
}

int job_enqueue(JobStore *s, Job *j, const Requester *by, Error **reterr) {
        if (job_queue_open(&s->queue) >= JOB_QUEUE_OPEN_MAX)
                return fail(reterr, -EXFULL, "%u jobs are already queued", JOB_QUEUE_OPEN_MAX,
                            advise("To list the jobs, run", "dhetcd list"));

        return add_new_job(s, j, by, "queued", reterr);
}

int job_add_refused(JobStore *s, Job *j, const Requester *by, const Error *why, Error **reterr) {
        int r;

        j->state = JOB_REFUSED;
        j->record.ended_usec = now_real();
        r = add_new_job(s, j, by, why->text, reterr);
        if (r < 0)
                return r;

        job_end(s, j, JOB_REFUSED, why);
        return 0;
}

static bool has_masked_unit(const JobStore *s, const Job *j) {
        STRV_FOREACH (unit, j->record.requesting_units)
                if (unit_is_masked(s->bus, *unit))
                        return true;
        return false;
}

static Job *queue_repetition(JobStore *s, Job *j) {
        const Requester by = job_order_requester(&j->record.order);
        _cleanup_(job_freep) Job *second = NULL;
        _cleanup_free_ Error *error = NULL;
        const char *why;
        int r;

        second = job_new_repetition(&s->queue, j, s->dir, has_masked_unit(s, j), &why);
        if (!second) {
                j->record.not_repeated = pool_strdup(&j->pool, why);
                return NULL;
        }

        r = job_enqueue(s, second, &by, &error);
        if (r < 0) {
                j->record.not_repeated = pool_strdup(&j->pool, error_first_cause(error, r));
                return NULL;
        }
        return TAKE_PTR(second);
}

void job_repeat_if_due(JobStore *s, Job *j, JobState state) {
        const Job *second;

        if (j->record.revert || j->record.not_repeated ||
            (state != JOB_REFUSED && state != JOB_ROLLED_BACK && state != JOB_FAILED))
                return;

        second = job_find_repetition(&s->queue, j) ?: queue_repetition(s, j);
        if (!second)
                return;

        j->record.repeated_by = pool_strdup(&j->pool, second->id);
        log_event(EVENT_JOB_REPEATED, LOG_WARNING, JOB_CONTEXT(j), "Job %s was interrupted, and is repeated as job %s",
                  j->id, second->id);
}

void job_request_recovery(JobStore *s, Job *j, bool retry, const char *without) {
        j->record.without = pool_strdup(&j->pool, without);
        if (!streq(j->record.stuck_text, j->record.text)) /* The timer may retry for weeks. */
                j->record.stuck_text = pool_strdup(&j->pool, j->record.text);
        j->retry = retry;
        j->record.recover = true;
        j->attempts = 0;
        j->record.ended_usec = 0;
        store_set_job(s, j, JOB_RUNNING, "recovering");
        store_wake(s);
}

void job_request_rollback(JobStore *s, Job *j, const Requester *by, bool force) {
        _cleanup_free_ char *who = requester_to_string(by), *explained = requester_with_reason(by);
        const EventContext context = {
                .job = j->id, .job_units = j->record.order.units, .requester = by->user, .reason = by->reason
        };

        job_add_rollback(j, by, force);
        j->record.why_revert = pool_format(&j->pool, "requested by %s", who ?: "?");
        j->record.stuck_text = NULL;
        j->record.revert = true;
        j->attempts = 0;
        j->record.ended_usec = 0;
        log_event(EVENT_JOB_REVERTING, LOG_WARNING, &context, "Job %s is being rolled back: requested by %s", j->id,
                  explained);
        store_set_job(s, j, JOB_RUNNING, "rolling back");
        store_wake(s);
}
