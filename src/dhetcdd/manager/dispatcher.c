/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "dispatcher.h"

#include <assert.h>

#include "basic/event.h"
#include "basic/advice.h"
#include "basic/time-of-day.h"
#include "dhetcdd/account-deephaven.h"
#include "dhetcdd/job-policy.h"
#include "dhetcdd/job-repetition.h"
#include "dhetcdd/job-steps.h"
#include "dhetcdd/view-repetition.h"
#include "protocol/status-text.h"
#include "prune.h"
#include "run.h"
#include "schedules.h"
#include "transitions.h"

#define PRUNE_PAUSE_USEC (50 * USEC_PER_MSEC)

struct Dispatcher {
        JobStore *store;
        JobRun *run;                   /* of the queue's active job */
        sd_event_source *wait_source;  /* when the next waiting job has waited too long */
        sd_event_source *prune_source; /* when pruning continues */
};

static void dispatch(Dispatcher *d);

/* Adds what the log says about the end. The result points into `scratch`. */
static void read_result(const JobStore *s, const Job *j, JobView *scratch, JobResult *result) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        const JobStep *first_change;
        JobNotes notes;

        if (job_read_log(j, s->dir, &records, NULL) < 0)
                return;
        job_view_add_steps(scratch, j->kind, records);
        job_read_notes(records, &scratch->pool, &notes);

        first_change = job_view_find_step(scratch, j->kind->first_change_step);
        result->skipped_lock = first_change && streq(first_change->state, "skipped");
        result->summary = pool_take(&scratch->pool, txn_noted_error(records, notes.summary));
        result->displaced = notes.ended_by;
        result->went_back = txn_went_back(records);
        result->already_members = notes.already_members;
        result->added_earlier = pool_take_strv(
                &scratch->pool, job_list_added(s->dir, j->record.order.options.repeats, j->record.order.nodes));
        scratch->notes.deephaven = notes.deephaven;
        scratch->notes.etcd_trouble = notes.etcd_trouble;
}

static bool has_crashed(const JobStore *s, const Job *j) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        return j->worker_crashed || (job_read_log(j, s->dir, &records, NULL) >= 0 && txn_noted(records, NOTE_CRASH));
}

static void end_displaced(JobStore *s, const Job *j, TxnState log) {
        Job *stuck = job_displaced_by(&s->queue, j, log);
        _cleanup_free_ char *text = NULL;

        if (!stuck)
                return;

        text = j->kind->stuck_job_text(j->id);
        job_end(s, stuck, JOB_RESCUED, PLAIN(text));
}

static void on_run_ended(void *userdata, Job *j, TxnState log, const Error *reason) {
        _cleanup_(job_view_done) JobView scratch = {};
        JobResult result = { .state = log, .reason = reason };
        _cleanup_free_ Error *text = NULL, *warned = NULL;
        _cleanup_free_ char *warning = NULL;
        Dispatcher *d = userdata;
        JobStore *s = d->store;
        JobState state;

        d->run = job_run_free(d->run);
        s->queue.active = NULL;

        if (log == TXN_SUCCEEDED || log == TXN_FAILED || log == TXN_ROLLED_BACK)
                read_result(s, j, &scratch, &result);
        result.crashed = has_crashed(s, j);
        state = job_ending(j, &result, &text);

        if (result.skipped_lock && j->record.order.options.timer)
                job_options_set(&j->record.order.options, "idle", json_true());

        end_displaced(s, j, log);
        job_repeat_if_due(s, j, state);
        if (state == JOB_SUCCEEDED && !j->record.revert && job_adds_members(j->kind))
                schedules_end(s->bus, j->record.order.nodes, j->record.order.options.old);
        if (j->record.revert && (state == JOB_SUCCEEDED || state == JOB_FAILED)) {
                j->record.revert = false;
                if (!result.went_back)
                        return job_end_refused_rollback(s, j, state, text ?: PLAIN("the rollback was refused"));
        }

        /* A list of jobs or a chat shows only the text, so the text has to start with the warning. */
        warning = job_describe_warning(&scratch);
        j->record.text_prefix = warning ? pool_format(&j->pool, "%s; ", warning) : NULL;
        warned = text && j->record.text_prefix ? error_new("%s%s", j->record.text_prefix, text) : NULL;
        const Error *ending = text ?: PLAIN(job_state_to_string(state));
        job_end(s, j, state, warned ?: ending);
}

/* Reports to each queued job what it waits for; logs an event only when that has changed. */
static void report_waiting(JobStore *s) {
        const Job *ahead = job_queue_running(&s->queue);

        for (size_t i = 0; ahead && i < s->queue.n; i++) {
                Job *j = s->queue.jobs[i];
                _cleanup_free_ char *what = job_phrase(ahead->kind->noun, ahead->record.order.nodes), *until = NULL,
                                    *text = NULL;

                if (j->state != JOB_QUEUED)
                        continue;
                if (j->record.order.options.wait_timeout > 0)
                        until = time_of_day_to_string(j->record.order.queued_usec +
                                                      (uint64_t) j->record.order.options.wait_timeout);
                text = format("waiting for job %s (%s)%s%s; position %u in the queue", ahead->id, what,
                              until ? ", until " : "", until ?: "", job_queue_position(&s->queue, j));
                if (streq(j->record.text, text))
                        continue;
                log_event(EVENT_JOB_WAITING, LOG_INFO, JOB_CONTEXT(j), "Job %s: %s", j->id, text);
                store_set_job(s, j, JOB_QUEUED, text);
        }
}

/* Caller frees. */
static char *present_text(const Job *j) {
        _cleanup_free_ char *what = job_phrase(j->kind->noun, j->record.order.nodes);

        if (j->record.revert)
                return format("rolling back the %s", what);
        if (j->record.recover)
                return format("recovering the %s", what);
        if (j->record.cancel)
                return format("canceling the %s", what);
        return job_phrase(j->kind->doing, j->record.order.nodes);
}

static bool end_behind_stuck(JobStore *s, Job *j) {
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_free_ Error *text = NULL;
        const Job *stuck;

        if (host_lock_read(&lock, NULL) <= 0)
                return false;

        stuck = job_blocked_by(&s->queue, j->kind, &lock);
        if (!stuck)
                return false;

        text = error_new("job %s is stuck, and its hosts are locked", stuck->id,
                         advise("Recover it first", "dhetcd recover %s", stuck->id));
        job_end(s, j, JOB_REFUSED, text);
        return true;
}

/* Lets a worker do what is due, after checking the log; or ends the job. */
static void advance(Dispatcher *d, Job *j) {
        JobStore *s = d->store;
        _cleanup_free_ char *text = NULL;
        bool begun = j->state != JOB_QUEUED;
        int r;

        if (!begun && end_behind_stuck(s, j))
                return;
        if (!begun && (j->record.order.options.timer || j->record.order.options.scheduled_for))
                log_event(EVENT_JOB_NOTE, LOG_INFO, JOB_CONTEXT(j), "To cancel this scheduled run: dhetcd cancel %s",
                          j->id);

        text = present_text(j);
        store_set_job(s, j, JOB_RUNNING, text);
        r = job_run_begin(s, j, on_run_ended, d, &d->run);
        if (r >= 0) {
                s->queue.active = j;
                return;
        }
        if (!store_has_bus(s))
                return;
        free(text);
        text = format("its worker could not be started: %s", strerror(-r));
        job_end(s, j, begun ? JOB_STUCK : JOB_REFUSED, PLAIN(text));
}

static int on_wait_over(sd_event_source *source, uint64_t usec, void *userdata) {
        dispatch(userdata);
        return 0;
}

/* Not store_wake(): a deferred source that enables itself again always runs before the bus, and the bus daemon
 * closes a new connection that is not served. If the timer cannot be set, the next change of a job continues. */
static void prune_later(Dispatcher *d) {
        d->prune_source = sd_event_source_unref(d->prune_source);
        (void) sd_event_add_time(d->store->event, &d->prune_source, CLOCK_BOOTTIME, now_boot() + PRUNE_PAUSE_USEC,
                                 USEC_PER_MSEC, on_wait_over, d);
}

static void end_expired(Dispatcher *d) {
        uint64_t next;
        Job *j;

        while ((j = job_queue_expired(&d->store->queue, now_real(), &next))) {
                _cleanup_free_ char *text =
                        format("timed out after %llu s in the queue; nothing was changed. It was %s",
                               (unsigned long long) ((uint64_t) j->record.order.options.wait_timeout / USEC_PER_SEC),
                               j->record.text);

                job_end(d->store, j, JOB_REFUSED, PLAIN(text));
        }
        d->wait_source = sd_event_source_unref(d->wait_source);
        if (next != UINT64_MAX)
                (void) sd_event_add_time(d->store->event, &d->wait_source, CLOCK_REALTIME, next, 0, on_wait_over, d);
}

static void dispatch(Dispatcher *d) {
        JobStore *s = d->store;
        Job *j;

        end_expired(d);
        while (!d->run && store_has_bus(s) && (j = job_queue_next(&s->queue)) &&
               !(j->gathering_since > 0 && j->state == JOB_QUEUED))
                advance(d, j);
        report_waiting(s);
        if (prune_jobs(s))
                prune_later(d);
}

static int on_dispatch(sd_event_source *source, void *userdata) {
        dispatch(userdata);
        return 0;
}

static void request_cancellation(Dispatcher *d, Job *j, bool spare_installer) {
        _cleanup_free_ char *text = NULL;
        JobStore *s = d->store;

        assert(job_state_is_open(j->state));

        if (j->state == JOB_QUEUED)
                return job_end(s, j, JOB_CANCELED, PLAIN("it was still queued, and nothing was changed"));

        j->record.cancel = true;
        j->record.spare_installer = spare_installer;
        text = format("canceling: %s", j->record.text);
        store_set_job(s, j, JOB_RUNNING, text);
        if (s->queue.active == j)
                job_run_cancel(d->run);
}

static StopFacts read_stop_facts(const JobStore *s, const Job *j) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        JobNotes notes;

        if (job_read_log(j, s->dir, &records, NULL) < 0)
                return (StopFacts){};
        job_read_notes(records, &pool, &notes);

        return (StopFacts){
                .log_readable = true,
                .installer_started = notes.installer_began_usec > 0,
                .installer_running = notes.installer_running,
                .promoted = txn_was_committed(records),
        };
}

void dispatcher_cancel(Dispatcher *d, Job *j) {
        const StopFacts facts = read_stop_facts(d->store, j);
        bool spare_installer = job_cancel_spares_installer(j, &facts);

        j->cancel_was_called = true;
        request_cancellation(d, j, spare_installer);

        /* The worker may have started the installer just before the request was recorded. */
        if (spare_installer && read_stop_facts(d->store, j).installer_running)
                request_cancellation(d, j, /* spare_installer= */ false);
}

bool dispatcher_job_outlives_stop(const Dispatcher *d, const Job *j) {
        const StopFacts facts = read_stop_facts(d->store, j);

        return job_stop_effect(j, &facts) == STOP_LEAVES_JOB;
}

bool dispatcher_stop(Dispatcher *d, Job *j) {
        const StopFacts facts = read_stop_facts(d->store, j);
        StopEffect effect = job_stop_effect(j, &facts);

        if (!j->record.stopped) {
                j->record.stopped = true;
                store_save_job(d->store, j);
        }

        if (effect == STOP_LEAVES_JOB) {
                log_event(EVENT_JOB_CONTINUES, LOG_WARNING, JOB_CONTEXT(j),
                          "Its unit or command was stopped, but job %s continues" JOB_CONTINUES_REASON, j->id, j->id);
                return true;
        }

        if (effect != STOP_WAITS)
                request_cancellation(d, j, effect == STOP_CANCELS_SPARING_INSTALLER);
        return false;
}

Job *dispatcher_find_yielding(const Dispatcher *d) {
        const JobQueue *q = &d->store->queue;

        for (size_t i = 0; i < q->n; i++) {
                Job *j = q->jobs[i];

                if (j->record.order.options.repeats && job_state_is_open(j->state) && !j->record.revert &&
                    !j->record.recover && !read_stop_facts(d->store, j).installer_started)
                        return j;
        }
        return NULL;
}

void dispatcher_yield(Dispatcher *d) {
        Job *j = dispatcher_find_yielding(d);

        if (!j || j->record.cancel)
                return;

        j->record.not_repeated = OTHER_JOB_REQUESTED;
        request_cancellation(d, j, /* spare_installer= */ j->kind->runs_installer);
}

int dispatcher_new(JobStore *store, Dispatcher **ret) {
        _cleanup_free_ Dispatcher *d = xcalloc(1, sizeof(Dispatcher));
        int r;

        d->store = store;

        r = sd_event_add_defer(store->event, &store->wake_source, on_dispatch, d);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(d);
        return 0;
}

Dispatcher *dispatcher_free(Dispatcher *d) {
        if (!d)
                return NULL;

        job_run_free(d->run);
        sd_event_source_unref(d->wait_source);
        sd_event_source_unref(d->prune_source);
        free(d);
        return NULL;
}
