/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The plans of all kinds of job, for the worker. */

#include "engine/plan.h"
#include "kinds.h"

#define X(name)                                                                                                        \
        extern const JobKind kind_##name;                                                                              \
        extern const Plan plan_##name;
KIND_LIST
#undef X

const Plan *plan_of(const JobKind *kind);

extern const PlanLookup plan_lookup;
