/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "rescue.h"

static const Step step_rescue_lock = {
        .name = "rescue-lock",
        .title = "Locking this host and saving its configuration",
        .refuses = true,
        .apply = lock_apply,
};

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "rescue-probe", .title = "Checking the quorum and this member"),
        &step_rescue_lock,    /* also from the job that is stuck */
        &step_rescue_try,     /* etcd runs on a copy of the data that it will have */
        &step_rescue_stop,    /* etcd */
        &step_rescue_data,    /* the data directory moved aside; a copy of it, or a snapshot, in its place */
        &step_rescue_config,  /* initial-cluster = this member; force-new-cluster for one start */
        &step_rescue_start,   /* the point of no return: clients may write again */
        &step_rescue_raft,    /* one start with a lower snapshot-count, if etcd needs a raft snapshot */
        &step_rescue_release, /* without force-new-cluster again, and with the former snapshot-count */
        STEP_VERIFY(.name = "rescue-verify", .title = "Verifying the single-member cluster"),
        &step_unlock,
};
/* clang-format on */

static void describe_aftermath(Work *w, Aftermath *aftermath) {
        restore_describe_aftermath(w, aftermath);
        aftermath->changed_members = !txn_is_back(w->transaction);
}

const Plan plan_rescue = {
        PLAN_STEPS(steps),
        .gives_up_at_once = true,
        .examination = &rescue_examination,
        .verification = &rescue_verification,
        .is_refusal = trial_has_failed,
        .state_free = restore_state_free,
        .undo_commit = rescue_stop_again,
        .describe_aftermath = describe_aftermath,
};
