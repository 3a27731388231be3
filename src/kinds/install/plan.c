/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer/install.h"

static const Step *const steps[] = { &step_install };

const Plan plan_install = {
        PLAN_STEPS(steps),
};
