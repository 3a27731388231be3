/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "repair.h"

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "repair-probe", .title = "Finding what can be fixed"),
        STEP_LOCK(.name = "repair-lock"),
        &step_repair_config,  /* initial-cluster = the voters, state "new" */
        &step_repair_clients,
        &step_repair_owner,   /* of data directories */
        &step_repair_mounts,
        &step_repair_try,     /* a failure rolls back */
        &step_repair_verify,  /* runs the doctor again; a failure rolls back */
        &step_repair_learner, /* the point of no return: a learner that is removed has no way back */
        &step_unlock,
};
/* clang-format on */

/* A job that has ended and left its lock gets it back if the repair is undone. */
static const char *lock_left_on(const Work *w, const Host *h) {
        const FindingFix *fix = repair_find(w, "lock-left", h->address);

        return fix ? fix->job : NULL;
}

const Plan plan_repair = { PLAN_STEPS(steps), .examination = &repair_examination, .stale_lock = lock_left_on };
