/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "renew.h"

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "renew-probe", .title = "Checking the members, their certificates and their clients"),
        STEP_LOCK(.name = "lock"),
        &step_renew_generate, /* the vendor's package, on copies */
        &step_renew_prepare,  /* each host unpacks it on copies; what can be known is known now */
        &step_renew_backup,
        &step_renew_trust,    /* the first phase: everybody trusts the old and the new certificates */
        &step_renew_members,  /* one at a time */
        &step_renew_clients,  /* only where clients have certificates */
        &step_renew_try,      /* each member's etcd starts with the new files */
        &step_renew_gate,     /* the point of no return */
        &step_renew_restart,  /* only where the certificates had expired */
        &step_renew_finish,
        &step_renew_retire,
        STEP_VERIFY(.name = "verify", .title = "Verifying members, data and clients", .check = partial_needs_quorum),
        &step_unlock,
};
/* clang-format on */

const Plan plan_renew = {
        PLAN_STEPS(steps),
        .gives_up_at_once = true,
        .examination = &renew_examination,
        .verification = &(const Verification){ .moment = MOMENT_MAINTAINED },
        .describe_entry = first_phase_describe,
        .list_tasks = renewal_list_tasks,
        .finish_host = renewal_finish_host,
};
