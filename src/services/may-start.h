/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether a job may start the Deephaven services that its installer has stopped. */

#include "compare.h"
#include "engine/history/verdicts.h"

#define INSTALLER_MAY_STILL_RUN "the installer was terminated, or may still be running"

typedef struct StartFacts {
        bool may_be_taken_over; /* as in InstallerState */
        const char *forbidden;  /* see services_forbid_start() */
        bool interrupted;       /* this worker has been told to exit, as by a shutdown */
        bool was_stuck;         /* the job has been reported as stuck before */
        bool undecided;         /* a retry may still either complete the job or roll it back */
        bool installer_ended;   /* every run has exited by itself, or was ended at least a minute ago */
        Fact quorum;            /* of the cluster that the job examined at its start */
        Fact keeps_version;     /* the installer was only reinstalling the current version */

        /* These matter only if the job may have been an upgrade. */
        bool is_recovery;
        bool rolled_back; /* completely, except on lost new nodes */
        Fact all_serve;
        Fact same_members;
} StartFacts;

/* Returns why nothing may be started whatever the installer, etcd and the hosts report, or NULL. Those facts take time
 * to gather, and need not be set for this function. */
const char *start_facts_find_veto(const StartFacts *facts);

/* A pure function, for which an unknown fact allows nothing. If it returns false, *ret_why is a clause that follows
 * "because", and the caller frees it. */
bool processes_may_start(const StartFacts *facts, const Comparison *hosts, char **ret_why);
