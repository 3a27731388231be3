/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "defrag.h"

/* clang-format off */
static const Step *const steps[] = {
        STEP_EXAMINE(.name = "defrag-probe",
                     .title = "Checking the quorum, disk space and database sizes"),
        STEP_LOCK(.name = "lock"),
        &step_defrag_check, /* each host could do it */
        &step_backup,
        &step_compact,      /* only on request; never undone */
        &step_defrag,       /* one member at a time; the point of no return */
        &step_disarm,
        STEP_VERIFY(.name = "verify", .title = "Verifying members, data and clients"),
        &step_unlock,
};
/* clang-format on */

static Error *defrag_missing(Work *w) {
        return txn_is_back(w->transaction) ? compact_missing(w) : disarm_missing(w);
}

const Plan plan_defrag = {
        PLAN_STEPS(steps),
        .gives_up_at_once = true,
        .examination = &defrag_examination,
        .verification = &(const Verification){ .moment = MOMENT_MAINTAINED },
        .missing = defrag_missing,
};
