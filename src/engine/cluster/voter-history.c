/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "voter-history.h"

#include "basic/names.h"

void voter_history_note(Work *w, const EtcdMembers *members) {
        _cleanup_json_ json_t *history = NULL;
        const json_t *noted, *last;
        json_int_t voters = 0, dead = 0;

        /* A probe has no log, and a worker that runs no step sees the cluster as later jobs have left it. */
        if (!w->transaction || (!w->step && w->revert != REVERT_GOES))
                return;

        for (const EtcdMember *m = members->items; m < members->items + members->n; m++) {
                const Host *h = work_find_member(w, m->id);

                voters += !m->learner;
                dead += !m->learner && h && host_is_lost(h);
        }

        noted = txn_recall(w->transaction, JOB_VOTER_HISTORY_NOTE);
        last = json_array_get(noted, json_array_size(noted) - 1);
        if (json_get_integer(last, "voters", -1) == voters && json_get_integer(last, "dead", -1) == dead)
                return;

        history = noted ? json_deep_copy(noted) : json_array();
        if (json_array_append_new(history, json_pack("{sI sI sI}", "usec", (json_int_t) now_real(), "voters", voters,
                                                     "dead", dead)) < 0)
                return;
        (void) (txn_remember(w->transaction, JOB_VOTER_HISTORY_NOTE, TAKE_PTR(history), NULL) < 0);
}
