/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-steps.h"

#include "basic/string-util.h"

/* The types of record that are about one step, with its state from then on; NULL leaves the state as it is. */
static const struct {
        TxnRecordType type;
        const char *state;
} meanings[] = {
        { TXN_RECORD_INTENT, "running" },  { TXN_RECORD_DONE, "done" },     { TXN_RECORD_COMMIT, "done" },
        { TXN_RECORD_SKIPPED, "skipped" }, { TXN_RECORD_FAILED, "failed" }, { TXN_RECORD_UNDO_FAILED, NULL },
        { TXN_RECORD_SNAPSHOT, NULL },
};

static void apply_to_step(JobView *view, Pool **pool, const TxnRecord *record, const char *state) {
        JobStep *step = job_view_find_step(view, record->step);

        if (!step) {
                step = view->steps + view->n_steps++;
                *step = (JobStep){
                        .step = pool_strdup(pool, record->step),
                        .state = "running",
                        .hosts = pool_take_json(pool, json_object()),
                };
        }

        step->state = state ?: step->state;
        if (streq(state, "running"))
                step->started_usec = record->time;
        else if (state)
                step->ended_usec = record->time;

        if (record->why)
                step->why = pool_strdup(pool, record->why->text);
        if (json_is_object(record->digests))
                json_object_update((json_t *) step->hosts, (json_t *) record->digests);
}

/* An undo covers all steps that were begun, but those whose results last. A job that ends as refused or failed
 * has undone nothing. */
static void apply_to_all(JobView *view, const JobKind *kind, const TxnRecord *record) {
        const char *end = record->type == TXN_RECORD_END ? record->state : NULL;

        FOREACH_ITEM (step, view, steps) {
                if (streq(step->state, "skipped"))
                        continue;

                if (job_step_lasts(kind, step->step)) {
                        if (end && !streq(end, "stuck") && step->ended_usec == 0)
                                step->state = "failed";
                } else if (record->type == TXN_RECORD_UNDO) {
                        step->state = "undoing";
                        step->undo_usec = record->time;
                } else if (streq(end, "rolled-back")) {
                        step->state = "undone";
                        step->undone_usec = record->time;
                } else if (streq(end, "refused") || streq(end, "failed")) {
                        step->state = step->ended_usec != 0 && !step->why ? "done" : "failed";
                        step->undo_usec = 0;
                }
        }
}

/* A job notes it when it has undone a step whose result usually lasts. */
static void apply_undone_note(JobView *view, const TxnRecord *record) {
        JobStep *step;

        if (record->type != TXN_RECORD_NOTE || !streq(record->key, NOTE_UNDONE_STEP))
                return;

        step = job_view_find_step(view, json_string_value(record->value) ?: "");
        if (!step || !streq(step->state, "done"))
                return;

        step->state = "undone";
        step->undone_usec = record->time;
}

void job_view_add_steps(JobView *view, const JobKind *kind, const TxnRecords *records) {
        JobView added = {};
        JobStep *all;

        if (!records)
                return;

        all = pool_calloc(&view->pool, view->n_steps + records->n_items, sizeof(JobStep));
        for (size_t i = 0; i < view->n_steps; i++)
                all[i] = view->steps[i];
        added.steps = all + view->n_steps;

        FOREACH_ITEM (record, records, items) {
                apply_to_all(&added, kind, record);
                apply_undone_note(&added, record);
                for (size_t i = 0; record->step && i < ELEMENTSOF(meanings); i++)
                        if (meanings[i].type == record->type)
                                apply_to_step(&added, &view->pool, record, meanings[i].state);
        }
        view->steps = all;
        view->n_steps += added.n_steps;
}

void job_read_notes(const TxnRecords *records, Pool **pool, JobNotes *ret) {
        txn_read_notes(records, job_notes_type(), pool, ret);
}

bool job_is_partial(const JobKind *kind, const TxnRecords *records) {
        return kind->rehearses &&
               (txn_find_newest(records, TXN_RECORD_SKIPPED) || json_is_true(txn_noted(records, "partial")));
}
