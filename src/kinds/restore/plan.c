/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "restore.h"

static void restore_probe_foresee(Work *w, StepForecast *f) {
        f->seconds = 3 + (unsigned) (restore_backup(w)->bytes >> 26);
        f->why = "nothing is changed before the backup is verified";
}

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "restore-probe", .title = "Checking every host, and verifying the backup",
                     .foresee = restore_probe_foresee),
        STEP_LOCK(.name = "restore-lock"),
        &step_restore_unpack, /* hosts that were installed anew get the backup's configuration */
        &step_restore_stage,  /* restored data beside the present data */
        &step_restore_try,    /* each member's etcd runs on a copy of that */
        &step_restore_save,   /* a backup of the present data, where there is a quorum */
        &step_restore_block,  /* no boot starts dh-etcd from here on */
        &step_restore_config, /* the backup's passwords; members that are left out leave all files */
        &step_restore_swap,   /* the outage begins */
        &step_restore_decide, /* the point of no return */
        &step_restore_start,  /* the outage ends */
        STEP_VERIFY(.name = "restore-verify", .title = "Verifying members, data and clients"),
        &step_unlock,
};
/* clang-format on */

const Plan plan_restore = {
        PLAN_STEPS(steps),
        .gives_up_at_once = true,
        .examination = &restore_examination,
        .verification = &restore_verification,
        .is_refusal = trial_has_failed,
        .state_free = restore_state_free,
        .decides_without_etcd = true,
        .finish_host = restore_finish_host,
        .describe_aftermath = restore_describe_aftermath,
};
