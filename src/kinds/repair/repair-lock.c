/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Every host that takes part: its lock, also from a job that has ended and left it (which has it again where the repair
 * is undone), and a first snapshot, which the undo brings back. */

#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "repair.h"

static int lock_host_for_repair(Work *w, Host *h, json_t *plan, char **reterr) {
        const json_t *left = json_object_get(repair_find(w, "lock-left", h->address), "fix");
        int r = lock_for_job(w, h, (LockRequest){ .plan = plan, .instead_of = json_get_string(left, "job") }, reterr);

        return r < 0 ? r : snapshot_host(w, h, reterr);
}

static int repair_lock_apply(void *world, char **reterr) {
        _cleanup_json_ json_t *plan = NULL;
        Work *w = world;
        int r = work_set_coordinator(w, reterr);

        if (r >= 0)
                r = work_portable_plan(w, &plan, reterr);
        /* One after the other, in the order in which all jobs lock them. */
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (r >= 0) {
                        h->hold = HOLD_LOCKED;
                        r = lock_host_for_repair(w, h, plan, reterr);
                }
        return r;
}

const Step step_repair_lock = {
        .name = "repair-lock",
        .title = "Locking every host for this job, and saving its configuration",
        .refuses = true,
        .locks_all = true,
        .apply = repair_lock_apply,
};
