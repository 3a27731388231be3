/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/cleanup.h"
#include "engine/steps/steps.h"

static const Step *const steps[] = { &step_install };

const Plan plan_install = { steps, ELEMENTSOF(steps) };
