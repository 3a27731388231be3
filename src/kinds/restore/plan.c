/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "engine/steps/steps.h"
#include "restore.h"

static const Step *const steps[] = {
        &step_restore_probe,  /* finds the members, and proves the backup */
        &step_restore_lock,   /* also from a job that is stuck */
        &step_restore_unpack, /* hosts that were installed anew get the backup's configuration */
        &step_restore_stage,  /* restored data beside the present data */
        &step_restore_save,   /* a backup of the present data, where there is a quorum */
        &step_restore_block,  /* no boot starts dh-etcd from here on */
        &step_restore_config, /* the backup's passwords; members that are left out leave all files */
        &step_restore_swap,   /* the outage begins */
        &step_restore_decide, /* the point of no return */
        &step_restore_start,  /* the outage ends */
        &step_restore_verify, &step_unlock,
};

const Plan plan_restore = {
        .steps = steps,
        .n = ELEMENTSOF(steps),
        .finish_host = restore_finish_host,
        .decides_without_etcd = true,
};
