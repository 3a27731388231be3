/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "defrag.h"
#include "engine/steps/all-members.h"
#include "engine/steps/steps.h"

/* clang-format off */
static const Step *const steps[] = {
        &step_defrag_probe, /* nothing is changed */
        &step_lock_members,
        &step_defrag_check, /* each host could do it */
        &step_backup,
        &step_compact,      /* only on request; never undone */
        &step_defrag,       /* one member at a time; the point of no return */
        &step_disarm,
        &step_verify_members,
        &step_unlock,
};
/* clang-format on */

static char *defrag_missing(Work *w) {
        return txn_is_back(w->transaction) ? compact_missing(w) : disarm_missing(w);
}

/* No step after the point of no return changes a host. */
static int nothing_missed(Work *w, Host *h, char **reterr) {
        return 0;
}

const Plan plan_defrag = {
        .steps = steps,
        .n = ELEMENTSOF(steps),
        .missing = defrag_missing,
        .finish_host = nothing_missed,
};
