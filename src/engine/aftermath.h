/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "work.h"

/* How the job leaves the installation. The engine fills it in by the traits, and Plan.describe_aftermath adds to it. */
typedef struct Aftermath {
        bool changed_members, restored_backup, edited_cnf;
        bool installer_began;        /* so it may have stopped Deephaven */
        bool installer_ran;          /* to its end, with the present members */
        bool installer_awaits_nodes; /* it was to run only up to its check of the members */
        const char *installer_dir;   /* NULL: the job does not know it */
} Aftermath;

Aftermath job_aftermath(Work *w);

/* Returns whether this job has begun a run of the installer; not so in a later "dhetcd rollback". */
bool job_has_run_installer(Work *w);

bool job_has_changed_members(Work *w);
