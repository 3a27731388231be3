/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "plans.h"

#include <assert.h>

#include "hooks/hooks.h"

#define X(name) &plan_##name,
static const Plan *const plans[] = { KIND_LIST };
#undef X

const Plan *plan_of(const JobKind *kind) {
        size_t i = 0;

        while (i < JOB_KINDS_COUNT && job_kinds[i] != kind)
                i++;
        assert(i < JOB_KINDS_COUNT);
        return plans[i];
}

static const Plan *plan_find(const char *name, const JobKind **ret_kind) {
        *ret_kind = name ? job_kind_from_string(name) : &kind_add;
        return *ret_kind ? plan_of(*ret_kind) : NULL;
}

const PlanLookup plan_lookup = { plan_find, &installer_hooks };
