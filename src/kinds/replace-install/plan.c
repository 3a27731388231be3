/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A replacement between two runs of the Deephaven installer, in the same way as "grow" is an addition between them. */

#include "kinds/grow/grow.h"
#include "installer/install.h"
#include "kinds/replace/replace.h"

/* clang-format off */
static const Step *const steps[] = {
        &step_examine,
        &step_first_backup,
        &step_prepare_installer,
        &step_install,
        REPLACEMENT_STEPS,
        &step_install_again,
};
/* clang-format on */

/* Once the dead member has been removed, the edited cluster.cnf is the one that the next attempt needs. */
static void undo_cnf(Work *w) {
        if (!replace_removed_dead(w))
                install_undo_cnf(w);
}

const Plan plan_replace_install = {
        PLAN_STEPS(steps),
        REPLACEMENT_PLAN,
        .missing_after_takeover = install_again_missing,
        .after_rollback = undo_cnf,
        .describe_aftermath = replace_describe_aftermath,
};
