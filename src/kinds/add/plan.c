/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "add.h"

static const Step *const steps[] = { ADDITION_STEPS };

const Plan plan_add = { PLAN_STEPS(steps), ADDITION_PLAN };
