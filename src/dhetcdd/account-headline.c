/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-headline.h"

#include <assert.h>

#include "account-deephaven.h"
#include "account-repetition.h"
#include "basic/string-util.h"
#include "kinds/kinds.h"

static const struct {
        const char *verb, *consequence;
} states[_JOB_STATE_MAX] = {
        [JOB_QUEUED] = { "is queued" },
        [JOB_RUNNING] = { "is running" },
        [JOB_SUCCEEDED] = { "is done" },
        [JOB_REFUSED] = { "was refused", "nothing was changed" },
        [JOB_ROLLED_BACK] = { "was rolled back", "the etcd cluster is as it was before" },
        [JOB_FAILED] = { "has failed" },
        [JOB_STUCK] = { "is stuck" },
        [JOB_CANCELED] = { "was canceled" },
        [JOB_RESCUED] = { "was ended by a rescue" },
};

static const char *find_consequence(JobState state, const JobView *view) {
        const InterruptedJob *first = view->interrupted_job ?: &(InterruptedJob){};

        if (state == JOB_REFUSED && first->added)
                return "the nodes that the interrupted job has added remain members";
        if (state == JOB_REFUSED && first->installer_ran)
                return "no member was added, but the interrupted job has run the installer";
        if (state != JOB_ROLLED_BACK || !view->notes.etcd_trouble)
                return states[state].consequence;
        return "the members and files were restored, but not every member is confirmed to be serving";
}

static bool is_first_phase(const JobView *view) {
        FOREACH_ITEM (task, view, next_steps)
                if (streq(task->id, "renew"))
                        return streq(view->record.order.kind, "renew");
        return false;
}

static const char *find_verb(JobState state, const JobView *view) {
        if (state == JOB_REFUSED && view->notes.preview)
                return "was only a preview";
        if (state == JOB_SUCCEEDED && is_first_phase(view))
                return "has completed the first of two phases";
        return states[state].verb;
}

char *job_describe_end(const char *id, JobState state, const JobView *view) {
        const char *consequence;

        assert(state >= 0 && state < _JOB_STATE_MAX);

        consequence = find_consequence(state, view);
        if (consequence)
                return format("Job %s %s, and %s", id, find_verb(state, view), consequence);
        return format("Job %s %s", id, find_verb(state, view));
}

static char *describe_request(const JobView *view) {
        const JobOrder *order = &view->record.order;
        const JobKind *kind = job_kind_from_string(order->kind);
        size_t n = strv_length(order->nodes);

        if (!kind || kind->nodes_max == 0 || n == 0)
                return xstrdup(order->kind ?: "?");
        if (view->partial)
                return xstrdup("partial rehearsal");

        if (order->options.old && !streq(order->options.old, order->nodes[0]))
                return format("%s %s with %s", job_verb(kind), order->options.old, order->nodes[0]);

        /* Units and schedules choose between "add" and "grow" by themselves. */
        const char *verb = job_adds_members(kind) && !kind->removes ? "add" : job_verb(kind);

        if (n == 1)
                return format("%s %s", verb, order->nodes[0]);
        return format("%s %zu nodes", verb, n);
}

void account_add_headline(JobView *view) {
        _cleanup_free_ char *request = describe_request(view);
        JobState state = job_state_from_string(view->record.state);
        const char *id = view->record.order.job;

        if (state < 0 || view->host)
                return;

        if (view->record.order.options.missed)
                view->headline = pool_format(&view->pool, "Job %s missed its scheduled time (%s)", id, request);
        else if (job_was_repeated(view)) {
                _cleanup_free_ char *text = job_describe_repeated(view);

                view->headline = pool_format(&view->pool, "%s (%s)", text, request);
        } else if (view->notes.tolerance && view->notes.tolerance->voters > 1 && view->notes.tolerance->failures == 0)
                view->headline =
                        pool_format(&view->pool, "Job %s is done, but etcd tolerates no failure (%s)", id, request);
        else if (state == JOB_ROLLED_BACK && view->canceled && !view->record.revert)
                view->headline = pool_format(&view->pool, "Job %s was canceled and rolled back (%s)", id, request);
        else if (view->failed_step)
                view->headline = pool_format(&view->pool, "Job %s %s in step %s (%s)", id, states[state].verb,
                                             view->failed_step, request);
        else
                view->headline = pool_format(&view->pool, "Job %s %s (%s)", id, find_verb(state, view), request);

        if (!job_was_completed_later(view))
                view->warning = pool_take(&view->pool, job_describe_warning(view));
        if (view->warning)
                view->headline = pool_format(&view->pool, "%s. %s", view->warning, view->headline);

        view->consequence = find_consequence(state, view);
}
