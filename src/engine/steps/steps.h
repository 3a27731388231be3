/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The steps that any plan may list as they are, one file each. skeleton.h has those that take parameters. */

#include "txn/step.h"

extern const Step step_backup, step_first_backup, step_generate, step_finish, step_unlock;
