/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "txn/step.h"

/* The step also sets InstallerState.members_before. */
extern const Step step_examine;
