/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* This host's lock, from the stuck job that ends with the rescue; where the rescue is undone that job has it again.
 * Right after, the first snapshot: what the undo brings back. */

#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "rescue.h"

static int rescue_lock_apply(void *world, char **reterr) {
        Work *w = world;
        Host *own = work_this_host(w);
        const char *stuck = json_get_string(txn_recall(w->transaction, "lock"), "job"); /* found by rescue-probe */
        int r = work_set_coordinator(w, reterr);

        own->hold = HOLD_LOCKED;
        if (r >= 0)
                r = lock_for_job(w, own, (LockRequest){ .instead_of = stuck }, reterr);
        return r < 0 ? r : snapshot_host(w, own, reterr);
}

const Step step_rescue_lock = {
        .name = "rescue-lock",
        .title = "Locking this host for this job, and saving its configuration",
        .refuses = true,
        .apply = rescue_lock_apply,
};
