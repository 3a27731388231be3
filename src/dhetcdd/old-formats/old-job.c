/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "old-job.h"

#include "basic/string-util.h"

/* ---- up to 1.3.0 ---- */

/* These releases, which lack the note "deephaven-before", counted the backup among the steps that a rollback undoes. */
static void convert_backup_step(JobView *view, const TxnRecords *records) {
        const JobStep *lock = job_view_find_step(view, "lock");
        JobStep *backup = job_view_find_step(view, "backup");

        if (!lock || lock->undo_usec == 0 || txn_noted(records, "deephaven-before"))
                return;
        if (!backup || streq(backup->state, "skipped"))
                return;

        backup->state = lock->state;
        backup->undo_usec = lock->undo_usec;
        backup->undone_usec = lock->undone_usec;
}

/* ---- 1.4.0 ---- */

/* The note about Deephaven had no conditions, and neither `down` nor `unasked`. */
static void convert_deephaven_note(JobView *view) {
        DeephavenNote *note;

        if (!view->notes.deephaven || view->notes.deephaven->down)
                return;

        note = pool_calloc(&view->pool, 1, sizeof(DeephavenNote));

        *note = *view->notes.deephaven;
        note->down = note->missing;
        note->n_down = note->n_missing;
        FOREACH_ITEM (process, note, down)
                process->condition = process->unknown ? SERVICE_UNKNOWN : SERVICE_STOPPED;

        if (view->notes.unfinished_installation) {
                note->unasked = note->unchecked;
                note->n_unasked = note->n_unchecked;
        }

        view->notes.deephaven = note;
}

/* ---- up to 1.7.0 ---- */

typedef struct OldNotes {
        const Hint *left;
        size_t n_left;
} OldNotes;
DECLARE_RECORD_PART(OldNotes, old_notes);

DEFINE_RECORD(OldNotes, old_notes, FIELD_LIST(left, task));

static bool has_command(const JobView *view, const char *command) {
        FOREACH_ITEM (task, view, next_steps)
                if (command && streq(task->command, command))
                        return true;
        return false;
}

/* The next steps were divided between the notes "left" and "unfinished-installation". */
static void convert_tasks(JobView *view, const TxnRecords *records) {
        const UnfinishedInstallation *unfinished = view->notes.unfinished_installation;
        Hint *next, *give_up;
        OldNotes old = {};

        if (view->notes.steps)
                return;

        txn_read_notes(records, old_notes_type(), &view->pool, &old);

        view->next_steps = next = pool_calloc(&view->pool, old.n_left + 1, sizeof(Hint));
        view->give_up_steps = give_up = pool_calloc(&view->pool, 1, sizeof(Hint));

        /* After the first installer run of a manual addition, the tasks in "left" were more exact. */
        if (streq(view->record.state, "succeeded") && old.n_left > 0)
                unfinished = NULL;

        if (unfinished)
                next[view->n_next_steps++] = (Hint){ "Complete the installation. This may stop Deephaven",
                                                     unfinished->finish, unfinished->host, .id = "repeat" };
        if (unfinished && unfinished->give_up)
                give_up[view->n_give_up_steps++] =
                        (Hint){ "Complete the installation without the new nodes. This may stop Deephaven",
                                unfinished->give_up, unfinished->host, .id = "installer" };

        FOREACH_ITEM (task, &old, left) {
                bool gives_up = view->n_give_up_steps > 0 && streq(task->id, "cnf-remove");

                if (!gives_up && !has_command(view, task->command))
                        next[view->n_next_steps++] = *task;
        }
}

void old_job_convert(JobView *view, const TxnRecords *records) {
        if (!records)
                return;

        if (txn_noted(records, "cnf-edited")) /* up to 1.6.0 */
                view->notes.edited_cnf = true;

        convert_backup_step(view, records);

        convert_deephaven_note(view);

        convert_tasks(view, records);
}
