/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether a job may start the Deephaven services that its installer has stopped. */

#include "compare.h"
#include "engine/history/verdicts.h"

typedef struct StartFacts {
        bool stuck;            /* now or earlier; otherwise a rollback is complete, except on lost new nodes */
        bool interrupted;      /* by a shutdown, a direct stop of the worker's unit, or a crash */
        bool rolled_back;      /* otherwise the job has failed */
        bool canceled;         /* by a request that does not spare the installer */
        bool installer_exited; /* every run that was started has exited by itself */
        Fact quorum;           /* of the cluster that the job examined at its start */
        Fact keeps_version;    /* the installer was only reinstalling the current version */

        /* These matter only if the job may have been an upgrade. */
        Fact all_serve;
        Fact same_members;
} StartFacts;

/* A pure function, for which an unknown fact allows nothing. If it returns false, *ret_why is a clause that follows
 * "because", and the caller frees it. */
bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why);
