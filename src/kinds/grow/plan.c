/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The vendor's page from its first step to its last: the installer up to the failure that the page expects, and once
 * the nodes are members to its end. */

#include "kinds/add/add.h"
#include "kinds/install/install.h"

static const Step *const steps[] = { &step_install, ADDITION_STEPS, &step_install_again };

const Plan plan_grow = {
        PLAN_STEPS(steps),
        ADDITION_PLAN,
        .missing_after_takeover = install_again_missing,
        .describe_aftermath = install_describe_aftermath,
};
