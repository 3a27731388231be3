/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-account.h"

#include "account-clients.h"
#include "account-deephaven.h"
#include "account-headline.h"
#include "account-rehearsal.h"
#include "account-repetition.h"
#include "account-steps.h"
#include "basic/advice.h"
#include "basic/string-util.h"
#include "basic/time-of-day.h"
#include "kinds/kinds.h"
#include "txn/step.h"

static bool has_state(const JobView *view, JobState state) {
        return streq(view->record.state, job_state_to_string(state));
}

static bool went_wrong(const JobRecord *record) {
        return job_went_wrong(job_state_from_string(record->state), record->revert);
}

/* ---- the problem ---- */

static void drop_restricted(Error *problem, Pool **pool) {
        Quotation *kept = pool_calloc(pool, problem->n_evidence, sizeof(Quotation));
        size_t n = 0;

        FOREACH_ITEM (q, problem, evidence)
                if (!q->restricted)
                        kept[n++] = *q;
        problem->evidence = kept;
        problem->n_evidence = n;
}

static void drop_installer_output(JobView *view) {
        InstallerOutage *outages = pool_calloc(&view->pool, view->notes.n_installer_outages, sizeof(InstallerOutage));

        for (size_t i = 0; i < view->notes.n_installer_outages; i++) {
                outages[i] = view->notes.installer_outages[i];
                outages[i].output = NULL;
        }
        view->notes.installer_outages = outages;

        if (view->notes.installer_silence) {
                InstallerSilence *silence = pool_calloc(&view->pool, 1, sizeof(InstallerSilence));

                silence->since_usec = view->notes.installer_silence->since_usec;
                view->notes.installer_silence = silence;
        }
}

/* Every failure offers at least one command. The text stays as it was stored. */
static Error *add_journal_hint(const JobView *view, const Error *problem) {
        Error *extended =
                error_new("%s", problem, advise(FULL_LOG_PURPOSE, "journalctl DHETCD_JOB=%s", view->record.order.job));

        extended->text = problem->text;
        return extended;
}

/* Returns whether the stored problem has hints. */
static bool add_problem(JobView *view, bool with_restricted) {
        const char *text = job_record_last_words(&view->record);
        Error stored = *(view->record.problem ?: PLAIN(text ?: "")), *problem;

        if (!with_restricted)
                drop_restricted(&stored, &view->pool);

        if (!error_advises(&stored, /* command= */ "") && went_wrong(&view->record) && !view->host)
                problem = pool_take(&view->pool, add_journal_hint(view, &stored));
        else
                problem = pool_take(&view->pool, error_copy(&stored));

        view->record.problem = problem;
        return stored.n_hints > 0;
}

/* After a refused rollback the problem is not the job's own. */
const char *job_find_cause(const JobRecord *record, Pool **pool) {
        if (!went_wrong(record) || !record->problem || !streq(record->problem->text, record->text))
                return NULL;
        return error_cause(record->problem, pool);
}

/* ---- the lines ---- */

/* A stuck job that must go forward has no record of a failure: its step is still running. */
static const JobStep *find_failed_step(const JobView *view) {
        FOREACH_ITEM (step, view, steps)
                if (step->why && !streq(step->state, "skipped"))
                        return step;
        FOREACH_ITEM (step, view, steps)
                if (step->started_usec > 0 && step->ended_usec == 0)
                        return step;
        return NULL;
}

static void add_failed_step(JobView *view) {
        const JobStep *step = went_wrong(&view->record) && !view->record.revert ? find_failed_step(view) : NULL;
        const char *host = view->record.problem->host;

        if (!step || view->notes.preview)
                return;

        view->failed_step = step->step;
        if (host)
                job_view_add_line(view, "Failed step", "%s, on %s", step->step, host);
        else
                job_view_add_line(view, "Failed step", "%s", step->step);
}

static void add_quotation(JobView *view, const Quotation *q) {
        if (strv_length(q->lines) == 1 && strstr(view->record.problem->text, q->lines[0]))
                return;

        job_view_add_line(view, "Output of", "%s%s%s", q->source, q->host ? " on " : "", q->host ?: "");

        STRV_FOREACH (line, q->lines)
                job_view_add_line(view, /* label= */ NULL, "| %s", *line);
}

/* The brief form has the step in its headline, and the last lines of the output below its result. */
static void add_cause(JobView *view) {
        size_t first = view->n_account;

        add_failed_step(view);
        FOREACH_ITEM (q, view->record.problem, evidence)
                add_quotation(view, q);

        for (size_t i = first; i < view->n_account; i++)
                ((AccountLine *) view->account)[i].detail = true;
}

static void add_pause(JobView *view, const RestartNote *restart) {
        _cleanup_free_ char *from = time_of_day_to_string(restart->from_usec);
        bool is_down = view->notes.etcd_trouble && streq(view->notes.etcd_trouble->state, ETCD_DOWN);

        if (restart->until_usec < restart->from_usec) {
                job_view_add_line(view, "Writes paused", "from %s, in step %s; %s", from, restart->step ?: "?",
                                  is_down ? "etcd was still down when the job ended"
                                          : "it is unknown when they resumed");
                return;
        }

        job_view_add_line(view, "Writes paused", "%sat most %.1f s, starting at %s, while etcd on %s restarted",
                          account_period(view), (double) (restart->until_usec - restart->from_usec) / USEC_PER_SEC,
                          from, restart->host ?: "?");
}

static void add_pauses(JobView *view) {
        const InterruptedJob *first = view->interrupted_job ?: &(InterruptedJob){};

        FOREACH_ITEM (restart, first, restarts)
                if (restart->outage)
                        add_pause(view, restart);
        FOREACH_ITEM (restart, &view->notes, restarts)
                if (restart->outage)
                        add_pause(view, restart);
}

static void add_root_client(JobView *view) {
        if (!view->notes.only_root_client || !has_state(view, JOB_SUCCEEDED))
                return;

        job_view_add_line(view, "Root client",
                          "only %s has it, so no other member can run a job. If you want a second one, the doctor "
                          "shows how under root-client-single",
                          view->notes.only_root_client);
}

static void add_task(JobView *view, const char *label, const Hint *task) {
        if (task->command)
                job_view_add_command(view, label, task->command, "%s: %s", task->text ?: "?", task->command);
        else
                job_view_add_line(view, label, "%s", task->text ?: "?");
}

static void add_causes(JobView *view) {
        _cleanup_strv_ char **causes = NULL;

        view->cause = job_find_cause(&view->record, &view->pool);
        if (!view->cause || view->notes.preview || view->record.problem->n_reasons == 0)
                return;

        FOREACH_ITEM (reason, view->record.problem, reasons) {
                const char *text = reason->text;

                if (!causes) /* The headline already contains the warning and the step. */
                        text = skip_prefix(job_view_skip_warning(view, text), view->failed_step, STEP_NAME_SEPARATOR);
                strv_append(&causes, text);
        }
        STRV_FOREACH (cause, causes)
                text_make_printable(*cause);

        view->causes = pool_take_strv(&view->pool, TAKE_PTR(causes));
}

void job_view_add_account(JobView *view, bool with_restricted) {
        bool has_own_hints = add_problem(view, with_restricted);

        if (!with_restricted)
                drop_installer_output(view);

        /* A job that is being rolled back has the notes of its earlier end. */
        if (has_state(view, JOB_RUNNING)) {
                if (!view->notes.installer_overdue && !view->notes.installer_silence)
                        view->notes.deephaven = NULL;
                view->notes.etcd_trouble = NULL;
                view->notes.unfinished_installation = NULL;
        } else {
                view->notes.installer_overdue = false;
                view->notes.installer_silence = NULL;
        }

        /* The verification measures the tolerance, but a rollback or the installer may have changed it since. */
        if (!has_state(view, JOB_SUCCEEDED) || view->notes.etcd_trouble)
                view->notes.tolerance = NULL;

        if (job_was_completed_later(view))
                view->notes.unfinished_installation = NULL;
        else
                account_add_warnings(view);
        add_cause(view);
        account_add_headline(view);
        account_add_repetition(view);
        account_add_rehearsal(view);
        account_add_preview(view);
        account_add_deephaven(view);
        if (view->notes.crash && has_state(view, JOB_SUCCEEDED))
                job_view_add_line(view, "Warning", "the worker %s, and another one completed the job",
                                  view->notes.crash);
        add_pauses(view);
        add_root_client(view);
        account_add_tolerance(view);
        account_add_client_servers(view);
        if (view->notes.lost_roles)
                add_task(view, "Lost roles", view->notes.lost_roles);
        FOREACH_ITEM (task, &view->notes, remains)
                add_task(view, "Left behind", task);
        if (went_wrong(&view->record))
                add_causes(view);
        if (view->notes.unfinished_installation)
                account_add_installation(view);
        account_add_steps(view, has_own_hints ? view->record.problem : NULL);
        if (job_was_repeated(view))
                account_drop_repeated_steps(view);
}
