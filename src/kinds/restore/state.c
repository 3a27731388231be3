/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <assert.h>

#include "restore.h"

DEFINE_RECORD(RestoredCluster, restored_cluster,
        FIELD(token),
        FIELD(bump),
        FIELD(revision),
        FIELD(old_cluster));

DEFINE_RECORD(RestoreNotes, restore_notes,
        FIELD_RECORD(cluster, restored_cluster, .key = "restore"),
        FIELD(decision_recorded, .key = "decision-recorded"));

int restore_open_backup(Work *w, Error **reterr) {
        RestoreState *state;

        assert(!w->state);

        w->state = state = xcalloc(1, sizeof(RestoreState));

        if (!w->request->options.backup)
                return 0;

        return proof_open_backup(w, w->request->options.backup, &state->backup, reterr);
}

void restore_state_free(void *userdata) {
        RestoreState *state = userdata;

        for (PlanPart part = 0; part < _PLAN_PART_MAX; part++)
                strv_free(state->plan[part]);
        backup_free(state->backup);
        free(state);
}

Backup *restore_backup(const Work *w) {
        const RestoreState *state = w->state;

        return state ? state->backup : NULL;
}

void restore_describe_aftermath(Work *w, Aftermath *aftermath) {
        aftermath->restored_backup = w->request->options.backup && !txn_is_back(w->transaction);
}
