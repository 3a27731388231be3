/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* What a job has done with the installer so far. It is empty for a job type that does not run the installer. */
typedef struct InstallerEffects {
        bool edited_cnf;
        bool installer_began;        /* so it may have stopped Deephaven */
        bool installer_ran;          /* to its end, with the present members */
        bool installer_awaits_nodes; /* it was to run only up to its check of the members */
        const char *installer_dir;
} InstallerEffects;

InstallerEffects installer_effects(const Work *w);

/* Returns whether this job has begun a run of the installer; not so in a later "dhetcd rollback". */
bool job_has_run_installer(const Work *w);
