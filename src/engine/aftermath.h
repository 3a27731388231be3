/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "work.h"

/* How the job leaves the cluster. The engine fills it in by the traits, and Plan.describe_aftermath adds to it. */
typedef struct Aftermath {
        bool changed_members, restored_backup;
} Aftermath;

Aftermath job_aftermath(Work *w);

bool job_has_changed_members(Work *w);
