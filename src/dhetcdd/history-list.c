/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "history-list.h"

#include "basic/json-util.h"
#include "kinds/kinds.h"
#include "other-jobs.h"
#include "protocol/history-change.h"

/* The history has an entry only for the job that has changed the members. */
static void add_repetition(HistoryChange *change, const JobQueue *own, JobView *scratch) {
        const Job *j = job_queue_find(own, change->job);

        if (j) {
                change->repeats = j->record.order.options.repeats;
                change->repeated_by = j->record.repeated_by;
        } else if (other_job(change->job, scratch) >= 0)
                change->repeats = scratch->record.order.options.repeats;
}

/* The entry is written before the last installer run, whose result is only in the record of the job, or of its
 * repetition. */
static void add_installer_result(HistoryChange *change, const JobQueue *own) {
        const Job *j = job_queue_find(own, change->repeated_by ?: change->job);
        const char *state = NULL;

        if (!job_outcome_precedes_installer(change->kind, change->outcome))
                return;

        if (j)
                state = j->record.own_end ? j->record.own_end->state : job_state_to_string(j->state);
        if (streq(state, "failed") || streq(state, "refused") || streq(state, "canceled"))
                change->outcome = "failed";
        else
                change->installer_unknown = !streq(state, "succeeded");
}

static json_t *describe_change(const HistoryEntry *e, const JobQueue *own) {
        _cleanup_strv_ char **members = entry_members(e), **left = NULL, **missed = NULL;
        _cleanup_(job_view_done) JobView scratch = {};
        const char *ended = NULL;

        FOREACH_ITEM (host, e, hosts) {
                if (streq(host->left_by, e->job))
                        strv_append(&left, host->address);
                if (host->missed > 0)
                        strv_append(&missed, host->address);
        }
        STRV_FOREACH (job, e->ends)
                if (!streq(*job, e->job))
                        ended = *job;

        HistoryChange change = {
                .entry = e->id,
                .job = e->job,
                .kind = e->kind,
                .nodes = e->nodes,
                .usec = e->usec,
                .host = e->host,
                .requested_by = e->requested_by,
                .outcome = e->outcome,
                .taken_over = strv_contains(e->ends, e->job),
                .taken_over_by = e->taken_over_by,
                .ended_job = ended,
                .members = members,
                .left = left,
                .missed = missed,
                .etcd_cluster_id = e->etcd_cluster_id,
                .unfinished = e->unfinished ? e->unfinished->what : NULL,
        };

        add_repetition(&change, own, &scratch);
        add_installer_result(&change, own);
        return record_write(history_change_type(), &change);
}

int history_list_changes(const History *h, const JobQueue *own, json_t **ret) {
        _cleanup_(history_entry_done) HistoryEntry previous = {};
        _cleanup_json_ json_t *list = json_array();

        for (unsigned n = 1; n <= h->n; n++) {
                HistoryEntry e;
                int r;

                r = history_get(h, n, &e);
                if (r < 0)
                        return r;

                if (streq(e.job, previous.job) && streq(e.kind, previous.kind))
                        (void) json_array_remove(list, json_array_size(list) - 1);
                history_entry_done(&previous);
                previous = e;

                json_array_append_new(list, describe_change(&e, own));
        }

        *ret = TAKE_PTR(list);
        return 0;
}
