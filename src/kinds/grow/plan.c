/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The vendor's page from its first step to its last: the installer up to the failure that the page expects, unless
 * the nodes are ready, and to its end once they are members. No lock spans a run of the installer, since a rollback
 * would fight its work. */

#include "grow.h"
#include "kinds/add/add.h"
#include "installer/install.h"

/* clang-format off */
static const Step *const steps[] = {
        &step_examine,      /* all that can be known without the installer */
        &step_first_backup,
        &step_prepare_installer,
        &step_install,      /* only if a new node needs it */
        ADDITION_STEPS,     /* with checks and a backup of its own, since the installer may have changed everything */
        &step_install_again,
};
/* clang-format on */

const Plan plan_grow = {
        PLAN_STEPS(steps),
        ADDITION_PLAN,
        .missing_after_takeover = install_again_missing,
        .after_rollback = install_undo_cnf,
};
