/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether a job may start the Deephaven services that its installer has stopped. */

#include "compare.h"
#include "engine/history/verdicts.h"

typedef struct StartFacts {
        bool interrupted; /* the host is shutting down, the worker's unit was stopped directly, or this is a recovery */
        bool rolled_back; /* otherwise the job has failed */
        Fact quorum;
        Fact expected_members; /* the old ones after a rollback; otherwise the old and the new ones */

        /* After a rollback */
        bool rollback_incomplete;
        Fact all_serve;

        /* After a failure */
        bool canceled;         /* by a request that does not spare the installer */
        bool installer_failed; /* its latest run exited by itself, and left the installation unfinished */
        Fact keeps_version;    /* the installer was only reinstalling the current version */
} StartFacts;

/* A pure function, for which an unknown fact allows nothing. If it returns false, *ret_why is a clause that follows
 * "because", and the caller frees it. */
bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why);
