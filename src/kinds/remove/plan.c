/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/cleanup.h"
#include "engine/steps/steps.h"

static const Step *const steps[] = {
        &step_remove_probe,  /* nothing is changed */
        &step_remove_lock,   /* every host that answers, with a first snapshot of it */
        &step_backup,        /* etcd's data, kept */
        &step_remove_member, /* the point of no return; leadership is handed over first */
        &step_remove_stop,   /* etcd there, its data moved aside */
        &step_finish,        /* initial-cluster and clients, on every host */
        &step_remove_verify, &step_unlock,
};

const Plan plan_remove = { steps, ELEMENTSOF(steps), NULL };
