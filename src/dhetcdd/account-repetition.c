/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-repetition.h"

#include "basic/string-util.h"

bool job_was_repeated(const JobView *view) {
        return view->record.repeated_by && !view->record.revert;
}

bool job_was_completed_later(const JobView *view) {
        return job_was_repeated(view) && job_state_from_string(view->repetition_state) == JOB_SUCCEEDED;
}

static bool repetition_is_open(const JobView *view) {
        return job_state_is_open(job_state_from_string(view->repetition_state));
}

char *job_describe_repeated(const JobView *view) {
        const char *first = view->record.order.job, *second = view->record.repeated_by;

        if (repetition_is_open(view))
                return format("Job %s was interrupted, and is being repeated", first);
        if (job_was_completed_later(view))
                return format("Job %s was interrupted, and job %s has completed it", first, second);
        return format("Job %s was interrupted, and was repeated as job %s", first, second);
}

static void add_second_job(JobView *view) {
        const char *risk = ", and may stop Deephaven. To cancel it, even if that terminates the installer";
        const char *second = view->record.repeated_by;
        _cleanup_free_ char *command = NULL;

        if (repetition_is_open(view)) {
                command = format("dhetcd cancel %s", second);
                job_view_add_command(view, "Repeated", command, "job %s carries on%s: %s", second,
                                     view->record.order.options.installer_dir ? risk : ". To cancel it", command);
        } else if (view->repetition_state) {
                command = format("dhetcd show %s", second);
                job_view_add_command(view, "Repeated", command,
                                     "as job %s (%s). For the result of both jobs and any next steps, run: %s", second,
                                     view->repetition_state, command);
        } else
                job_view_add_line(view, "Repeated", "as job %s, whose record is no longer available", second);
}

static void add_first_job(JobView *view) {
        const InterruptedJob *first = view->interrupted_job;
        _cleanup_free_ char *added = strv_join_and(first->added);

        if (*added)
                job_view_add_line(view, "Repeats", "job %s, which was interrupted after it had added %s", first->job,
                                  added);
        else
                job_view_add_line(view, "Repeats", "job %s, which was interrupted", first->job);

        /* The lines about an unfinished installation name the same backup. */
        if (first->backup && !view->notes.unfinished_installation)
                job_view_add_line(view, "Backup", "%s contains the etcd data from before both jobs", first->backup);
}

void account_add_repetition(JobView *view) {
        if (view->interrupted_job)
                add_first_job(view);
        if (view->record.not_repeated)
                job_view_add_line(view, "Not repeated", "%s", view->record.not_repeated);
        if (job_was_repeated(view))
                add_second_job(view);
}

/* While the second job is open, the operator has to deal only with stopped services. Afterwards, its summary has the
 * steps that remain. */
void account_drop_repeated_steps(JobView *view) {
        Hint *kept = pool_calloc(&view->pool, view->n_next_steps, sizeof(Hint));
        size_t n = 0;

        FOREACH_ITEM (task, view, next_steps)
                if (repetition_is_open(view) &&
                    (streq(task->id, "start-services") || streq(task->id, "check-services")))
                        kept[n++] = *task;

        view->next_steps = kept;
        view->n_next_steps = n;
        view->n_give_up_steps = 0;
}
