/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "view-repetition.h"

char **job_list_added(const char *jobs_dir, const char *id, char *const *nodes) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ char *dir = NULL;
        char **added = NULL;
        JobNotes notes;

        if (!job_id_is_valid(id))
                return NULL;

        dir = format("%s/%s", jobs_dir, id);
        if (txn_log_read(dir, &records, NULL, NULL) < 0 || !txn_was_committed(records) || txn_went_back(records))
                return NULL;

        txn_read_notes(records, job_notes_type(), &pool, &notes);
        STRV_FOREACH (node, nodes)
                if (!strv_contains(notes.already_members, *node))
                        strv_append(&added, *node);
        return added;
}

/* ---- the downtime ---- */

/* `from_usec` of the result is 0 if the job has no downtime. */
static Downtime downtime_of(const char *job, const JobNotes *notes) {
        const DeephavenNote *note = notes->deephaven;

        if (!note || note->downtime.from_usec == note->downtime.until_usec)
                return (Downtime){ job };

        return (Downtime){
                .job = job,
                .from_usec = note->downtime.from_usec,
                .until_usec = note->downtime.resumed_usec ?: note->downtime.until_usec,
                .partial = note->downtime.resumed_usec > 0,
        };
}

/* The installer has run, but the job could not tell what it has stopped. */
static bool downtime_is_unknown(const JobNotes *notes) {
        return notes->installer_began_usec > 0 && (!notes->deephaven || notes->deephaven->downtime.from_usec == 0);
}

static bool has_ended_with_deephaven_running(const JobView *view) {
        const DeephavenNote *note = view->notes.deephaven;

        return view->record.ended_usec > 0 && note && note->running + note->recovered > 0 && note->n_down == 0 &&
               note->n_unasked == 0;
}

/* DeephavenNote.downtime is an upper bound, so it has to span both jobs. */
static void widen_own_downtime(JobView *view, bool has_own) {
        DeephavenNote *note;

        if (!view->notes.deephaven)
                return;

        note = pool_calloc(&view->pool, 1, sizeof(DeephavenNote));
        *note = *view->notes.deephaven;
        note->downtime.from_usec = view->downtimes[0].from_usec;
        if (!has_own)
                note->downtime.until_usec = view->downtimes[0].until_usec;
        view->notes.deephaven = note;
}

static void merge_downtimes(JobView *view, const JobNotes *first) {
        Downtime earlier = downtime_of(view->record.order.options.repeats, first);
        const Downtime own = downtime_of(view->record.order.job, &view->notes);
        Downtime *list;

        if (own.from_usec > 0 && downtime_is_unknown(first))
                earlier.from_usec = first->installer_began_usec;
        if (earlier.from_usec == 0)
                return;

        list = pool_calloc(&view->pool, 2, sizeof(Downtime));
        list[0] = earlier;
        view->downtimes = list;
        view->n_downtimes = 1;

        /* If the first job has left Deephaven down, there is a single period, which the second job ends. */
        if (own.from_usec > 0 && earlier.until_usec > 0)
                list[view->n_downtimes++] = own;
        else if (own.from_usec > 0)
                list[0] = (Downtime){ earlier.job, earlier.from_usec, own.until_usec, own.partial };
        else if (earlier.until_usec == 0 && has_ended_with_deephaven_running(view))
                list[0].until_usec = view->record.ended_usec;

        widen_own_downtime(view, /* has_own= */ own.from_usec > 0);

        FOREACH_ITEM (period, view, downtimes) {
                if (period->until_usec < period->from_usec) {
                        view->downtime_usec = 0;
                        return;
                }
                view->downtime_usec += period->until_usec - period->from_usec;
        }
}

/* ---- the rest ---- */

static char *const *join_lists(JobView *view, char *const *a, char *const *b) {
        char **all = strv_copy(a);

        STRV_FOREACH (item, b)
                strv_append_once(&all, *item);
        return pool_take_strv(&view->pool, all);
}

static void merge_members(JobView *view, char *const *added) {
        char **members = NULL;

        STRV_FOREACH (node, view->notes.already_members)
                if (!strv_contains(added, *node))
                        strv_append(&members, *node);
        view->notes.already_members = pool_take_strv(&view->pool, members);
}

void job_view_merge_interrupted(JobView *view, const JobNotes *first, char *const *added) {
        InterruptedJob *job = pool_calloc(&view->pool, 1, sizeof(InterruptedJob));

        *job = (InterruptedJob){
                .job = view->record.order.options.repeats,
                .added = added,
                .backup = first->first_backup,
                .installer_ran = first->installer_began_usec > 0,
                .restarts = first->restarts,
                .n_restarts = first->n_restarts,
        };
        if (!job->backup && first->backup) /* This backup has the ID of its job. */
                job->backup = job->job;
        view->interrupted_job = job;

        /* The changes that the first job has installed were no longer pending for the second. */
        if (job->installer_ran && view->installer_ran)
                view->notes.cnf_changes = join_lists(view, first->cnf_changes, view->notes.cnf_changes);
        view->notes.cnf_deleted = join_lists(view, first->cnf_deleted, view->notes.cnf_deleted);

        view->notes.first_backup = job->backup ?: view->notes.first_backup;
        view->installer_ran = view->installer_ran || job->installer_ran;
        merge_members(view, added);
        merge_downtimes(view, first);
}

static void add_interrupted_job(JobView *view, const char *jobs_dir, bool changed_nothing) {
        const JobOrder *order = &view->record.order;
        JobNotes first;

        txn_load_notes(jobs_dir, order->options.repeats, job_notes_type(), &view->pool, &first);

        /* The operator is then left with the steps of the interrupted job. */
        if (changed_nothing) {
                view->notes.steps = first.steps;
                view->notes.unfinished_installation = first.unfinished_installation;
        }

        job_view_merge_interrupted(
                view, &first,
                pool_take_strv(&view->pool, job_list_added(jobs_dir, order->options.repeats, order->nodes)));
}

static void add_repetition_state(JobView *view, const char *jobs_dir) {
        _cleanup_(job_freep) Job *second = NULL;

        if (job_load(jobs_dir, view->record.repeated_by, &second, NULL) < 0)
                return;

        /* A later rollback does not change how the second job has ended. */
        if (second->record.own_end)
                view->repetition_state = pool_strdup(&view->pool, second->record.own_end->state);
        else
                view->repetition_state = job_state_to_string(second->state);
}

void job_view_add_repetition(JobView *view, const char *jobs_dir, bool changed_nothing) {
        if (job_id_is_valid(view->record.order.options.repeats))
                add_interrupted_job(view, jobs_dir, changed_nothing);
        if (job_id_is_valid(view->record.repeated_by))
                add_repetition_state(view, jobs_dir);
}
