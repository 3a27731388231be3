/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "remove.h"

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "remove-probe", .title = "Checking that the cluster is healthy without the member"),
        STEP_LOCK(.name = "remove-lock"),
        &step_backup,        /* etcd's data, kept */
        &step_remove_member, /* the point of no return; leadership is handed over first */
        &step_remove_stop,   /* etcd there, its data moved aside */
        &step_finish,        /* initial-cluster and clients, on every host */
        STEP_VERIFY(.name = "remove-verify", .title = "Verifying that the cluster is healthy without the member"),
        &step_unlock,
};
/* clang-format on */

const Plan plan_remove = {
        PLAN_STEPS(steps),
        .examination = &remove_examination,
        .verification = &remove_verification,
};
