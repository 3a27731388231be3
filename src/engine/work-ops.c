/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What surrounds the steps of a job: snapshots before each, and the journal. */

#include "basic/error.h"
#include "basic/names.h"
#include "deephaven/package-listing.h"
#include "engine/cluster/quorum.h"
#include "engine/ending/remains.h"
#include "engine/recover/lost-host.h"
#include "engine/recover/undo-job.h"
#include "engine/recover/way-out.h"
#include "engine/steps/verify.h"
#include "hosts.h"
#include "notes.h"
#include "protocol/method-files.h"
#include "systemd/host-state.h"
#include "window.h"
#include "work.h"

static void set_current_step(Work *w, const Step *step, unsigned index, unsigned count) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                h->failed = false;

        w->step = step;
        w->reporter.step_index = index;
        w->reporter.step_count = count;
        w->reporter.step_begun = now_boot();
}

static int snapshot_before(Work *w, Host *h, Error **reterr) {
        int r = snapshot_host(w, h, reterr);

        return r < 0 ? fail_prefix(reterr, r, "the snapshot before \"%s\" failed", w->step->name) : 0;
}

static bool is_changed(const Work *w, const Host *h) {
        return work_changes(w->step, h);
}

static int snapshot_hosts(Work *w, const Step *step, json_t *digests, Error **reterr) {
        _cleanup_strv_ char **hosts = NULL;
        _cleanup_free_ char *list = NULL;
        int r;

        r = on_hosts(w, is_changed, snapshot_before, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                if (!work_changes(step, h))
                        continue;
                json_object_set_new(digests, h->address, json_string(h->digest));
                strv_append(&hosts, h->address);
        }

        list = strv_join_and(hosts);
        if (hosts)
                work_progress_of(w, NULL, &(Progress){ .phase = "progress" },
                                 "a snapshot of the configuration is stored on %s", list);
        return 0;
}

/* A host answers with -ESTALE once another host has taken the job over. */
static int heed_takeover(Work *w, int result) {
        if (result == -ESTALE)
                w->lookup.hooks->heed_takeover(w, true);
        return result;
}

static int undo_commit(Work *w, Error **reterr) {
        if (!w->plan->undo_commit)
                return 0;
        return heed_takeover(w, w->plan->undo_commit(w, reterr));
}

static int undo(Work *w, Error **reterr) {
        return heed_takeover(w, undo_hosts(w, reterr));
}

static const struct {
        const char *phase;
        EventKind event;
        int priority;
} phases[] = {
        [TXN_PHASE_INTENT] = { "intent", EVENT_STEP_STARTED, LOG_DEBUG },
        [TXN_PHASE_DONE] = { "done", EVENT_STEP_DONE, LOG_INFO },
        [TXN_PHASE_SKIPPED] = { "skipped", EVENT_STEP_SKIPPED, LOG_INFO },
        [TXN_PHASE_FAILED] = { "failed", EVENT_STEP_FAILED, LOG_ERR },
        [TXN_PHASE_UNDO] = { "undo", EVENT_STEP_UNDOING, LOG_NOTICE },
        [TXN_PHASE_UNDONE] = { "undone", EVENT_STEP_UNDONE, LOG_NOTICE },
        [TXN_PHASE_UNDO_FAILED] = { "undo-failed", EVENT_UNDO_FAILED, LOG_ERR },
        [TXN_PHASE_RETRY] = { "retry", EVENT_STEP_RETRIED, LOG_WARNING },
};

/* What a step does, and for which of several nodes. */
static char *describe_step(const Work *w, const Step *s) {
        const char *node = s->node > 0 && w->request->nodes[1] ? w->request->nodes[s->node - 1] : NULL;

        return format("%s%s%s%s", s->title, node ? " (" : "", node ?: "", node ? ")" : "");
}

static char *describe_phase(Work *w, const TxnReport *report, const char *why) {
        _cleanup_free_ char *title = describe_step(w, report->step);
        const char *colon = why ? ": " : "";
        char span[32];

        switch (report->phase) {
        case TXN_PHASE_INTENT:
                return TAKE_PTR(title);
        case TXN_PHASE_DONE:
                span_to_string(now_boot() - w->reporter.step_begun, span);
                return format("%s: done (%s)", title, span);
        case TXN_PHASE_SKIPPED:
                if (work_skips(w, report->step) && w->reporter.needless_logged)
                        return xstrdup("skipped");
                return format("skipped%s%s", colon, why ?: "");
        case TXN_PHASE_UNDO:
                return xstrdup("rolling back the whole job");
        case TXN_PHASE_UNDONE:
                if (!report->step->abandon)
                        return xstrdup("the rollback is complete");
                if (NOTES(w, job_notes).installer_began_usec > 0)
                        return xstrdup("changes made by the Deephaven installer were not rolled back");
                return format("any changes made by the step \"%s\" were not rolled back", report->step->name);
        case TXN_PHASE_UNDO_FAILED:
                return format("the rollback failed, and is retried%s%s", colon, why ?: "");
        case TXN_PHASE_RETRY:
                return format("failed, and is retried%s%s", colon, why ?: "");
        default:
                return format("%s%s%s", phases[report->phase].phase, colon, why ?: "");
        }
}

/* What a step that is tried again waits for is shown until it is done, or has something else to report. */
static void show_step(Work *w, const TxnReport *report) {
        bool waits = report->phase == TXN_PHASE_RETRY || report->phase == TXN_PHASE_UNDO_FAILED;
        _cleanup_free_ char *text = waits ? waiting_text(report->since, report->until, report->cause)
                                          : describe_phase(w, report, report->cause);

        w->reporter.undoing = w->reporter.undoing || report->phase == TXN_PHASE_UNDO;
        if (report->phase != TXN_PHASE_INTENT || !report->again)
                work_status(w, text);
}

/* Returns the only host on which the step has failed, else the step's node, else NULL. */
static const char *host_of_step(const Work *w, const TxnReport *report) {
        const char *failed = NULL;
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->failed && report->phase == TXN_PHASE_FAILED) {
                        failed = h->address;
                        n++;
                }
        if (n == 1)
                return failed;
        return report->step->node > 0 ? w->request->nodes[report->step->node - 1] : NULL;
}

/* The layout of the generated package can make any later step fail, and the rollback removes the package. Without
 * a job ID, the list appears in the report but not in the journal that people read. */
static void log_generated_package(const Work *w, const Step *failed) {
        _cleanup_free_ char *path = format(DHETCD_HOST_DIR "/%s/" PACKAGE_FOLDER "/" PACKAGE_NAME, w->job);

        package_log_listing(path, &(EventContext){ .step = failed->name });
}

static void log_phase(Work *w, const TxnReport *report) {
        _cleanup_free_ char *text = NULL;
        EventContext context;
        int priority;

        if (report->phase == TXN_PHASE_END) /* dhetcdd logs it */
                return;
        if (report->phase == TXN_PHASE_FAILED && report->error != -ECANCELED)
                log_generated_package(w, report->step);

        text = describe_phase(w, report, report->why);
        w->reporter.phase = phases[report->phase].phase;
        context = work_context(w, NULL);
        context.error = report->error;
        context.host = host_of_step(w, report);
        if (report->phase == TXN_PHASE_INTENT) { /* People read how a step ended; its start is for the live view. */
                context.job = NULL;
                context.job_units = NULL;
        }
        priority = phases[report->phase].priority;
        if (report->again && priority < LOG_INFO)
                priority = LOG_INFO;
        work_log_step(w, phases[report->phase].event, priority, &context, report->again, text);
        show_step(w, report);
        if (report->phase == TXN_PHASE_SKIPPED && work_skips(w, report->step))
                w->reporter.needless_logged = true;
}

static void report(Work *w, const TxnReport *report) {
        /* During a shutdown, a step may fail with any error, because the services that it needs are stopping too. */
        if (report->phase == TXN_PHASE_FAILED && w->stop_fd >= 0 && host_goes_down())
                window_note_interruption(w, INTERRUPTED_HOST, now_real());

        /* A preview stops the transaction by failing its examination, although no check has failed. */
        if (report->phase == TXN_PHASE_FAILED && NOTES(w, job_notes).preview)
                return log_phase(w, &(TxnReport){ .phase = TXN_PHASE_DONE, .step = report->step });

        log_phase(w, report);
}

static void pause_before_retry(Work *w, uint64_t usec) {
        /* Stopping the unit does not end the retries of a rollback. The stop is recorded now, because the person may go
         * on to kill the worker or reboot the host. */
        w->lookup.hooks->heed_stop(w);
        (void) (work_sleep(w, usec) < 0);
}

static Error *missing(Work *w) {
        const Plan *plan = w->plan;
        Error *text = plan->missing ? plan->missing(w) : NULL;

        remains_note(w);
        if (text)
                return text;
        if (txn_is_back(w->transaction))
                return verify_failure(w);
        return lost_host_missing(w) ?: verify_failure(w);
}

static bool going_down(Work *w) {
        return host_goes_down();
}

static int may_begin(Work *w, const Step *step, Error **reterr) {
        int r;

        if (work_skips(w, step))
                return skip_step(reterr, w->needless);

        /* The installer's steps consume the signal of a cancellation that they do not act on. */
        if (w->request->kind->runs_installer && work_is_canceled(w))
                return -ECANCELED;
        if (w->given_up)
                return work_fail_given_up(w, reterr);

        r = window_check_start(w, reterr);
        if (r < 0)
                return r;

        r = window_check(w, step->name, reterr);
        return r < 0 ? r : 1;
}

static Error *canceled(Work *w) {
        Error *text;

        text = window_canceled(w);
        if (text)
                return text;

        if (w->job && work_is_canceled(w))
                return error_new("the job was canceled");

        /* A step may end with -ECANCELED although no signal has come, as a rescue does that only shows its plan. */
        if (sleep_or_cancel(w->cancel_fd, 0) == 0 || !work_stop_cause(w))
                return NULL;

        w->lookup.hooks->heed_stop(w);
        return error_new("%s", work_stop_cause(w));
}

static int conclude(Work *w, TxnState state, Error **reterr) {
        /* A second job could not start now. */
        if (state != TXN_STUCK && NOTES(w, job_notes).interrupted && host_goes_down())
                return fail(reterr, -ESHUTDOWN, "this host is shutting down; the job ends after the next boot");
        if (state == TXN_REFUSED)
                return 0;

        work_no_cancel(w);
        if (state == TXN_ROLLED_BACK && w->plan->after_rollback)
                w->plan->after_rollback(w);
        return w->lookup.hooks->conclude(w, state, reterr);
}

static bool while_waiting(Work *w, uint64_t waited) {
        return w->lookup.hooks->while_waiting(w, waited);
}

static void ending(Work *w, TxnState state, const Error *why, bool complete) {
        w->lookup.hooks->ending(w, state, why, complete);
}

static bool is_refusal(Work *w) {
        return w->plan->is_refusal && w->plan->is_refusal(w);
}

static Error *advice(Work *w) {
        return quorum_advice(w);
}

const TxnOps work_ops = {
        .enter = set_current_step,
        .snapshot = snapshot_hosts,
        .undo_commit = undo_commit,
        .undo = undo,
        .no_cancel = work_no_cancel,
        .report = report,
        .pause = pause_before_retry,
        .going_down = going_down,
        .advice = advice,
        .way_out = way_out_find,
        .while_waiting = while_waiting,
        .give_up = lost_host_give_up,
        .conclude = conclude,
        .missing = missing,
        .ending = ending,
        .may_begin = may_begin,
        .canceled = canceled,
        .is_refusal = is_refusal,
};
