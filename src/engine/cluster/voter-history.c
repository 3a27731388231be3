/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "voter-history.h"

#include "basic/names.h"
#include "engine/notes.h"

void voter_history_note(Work *w, const EtcdMembers *members) {
        VoterCount count = { .usec = now_real() };
        const VoterCount *last;
        JobNotes notes;

        /* A probe has no log, and a worker that runs no step sees the cluster as later jobs have left it. */
        if (!w->transaction || (!w->step && w->revert != REVERT_GOES))
                return;

        for (const EtcdMember *m = members->items; m < members->items + members->n; m++) {
                const Host *h = work_find_member(w, m->id);

                count.voters += !m->learner;
                count.dead += !m->learner && h && host_is_lost(h);
        }

        notes = NOTES(w, job_notes);
        last = notes.n_voter_history > 0 ? notes.voter_history + notes.n_voter_history - 1 : NULL;
        if (last && last->voters == count.voters && last->dead == count.dead)
                return;

        (void) (NOTE_APPEND(w, job_notes, voter_history, &count, NULL, NULL) < 0);
}
