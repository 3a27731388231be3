/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-steps.h"

#include "guidance/job-outcome.h"
#include "kinds/kinds.h"

/* Moves the list into the pool of the view. */
static void keep_next_steps(JobView *view, const Tasks *tasks) {
        Hint *items = pool_calloc(&view->pool, tasks->n, sizeof(Hint));

        for (size_t i = 0; i < tasks->n; i++)
                record_copy(task_type(), tasks->items + i, &view->pool, items + i);
        view->next_steps = items;
        view->n_next_steps = tasks->n;
}

void account_add_steps(JobView *view, const Error *problem) {
        _cleanup_(tasks_done) Tasks stored = {};
        _cleanup_(next_steps_done) NextSteps steps = {};
        JobOutcome job = {
                .kind = job_kind_from_string(view->record.order.kind),
                .order = &view->record.order,
                .state = job_state_from_string(view->record.state),
                .problem = problem,
                .canceled = view->canceled,
                .reverted = view->record.revert,
                .preview = view->notes.preview,
                .installer_outdated = view->notes.older_installer,
        };
        bool has_ended =
                job.state >= 0 && !job_state_is_open(job.state) && job.state != JOB_STUCK && job.state != JOB_RESCUED;

        if (has_ended && view->notes.steps)
                return;

        /* A job that is being rolled back still has the notes of its first end. */
        if (!has_ended)
                view->n_next_steps = view->n_give_up_steps = 0;
        if (view->host || (!has_ended && job.state != JOB_STUCK))
                return;

        FOREACH_ITEM (task, view, next_steps)
                tasks_add_copy(&stored, task);

        job_outcome_complete(&job, &view->pool);

        next_steps_find(
                &(Situation){ &job, /* site= */ NULL, view->notes.etcd_trouble, view->notes.deephaven, &stored },
                &steps);

        keep_next_steps(view, &steps.next);
}
