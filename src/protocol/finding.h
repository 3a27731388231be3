/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The result of a check, as dhetcd-doctor(1) describes it. */

#include "job-notes.h"

/* What "doctor --fix" needs. Each check sets its own members. */
typedef struct FindingFix {
        Pool *pool;
        const char *initial_cluster;       /* config-list */
        const char *initial_cluster_state; /* config-state */
        const char *job, *coordinator;     /* lock-left */
        const char *member;                /* dead-learner; hexadecimal */
        const char *removed;               /* client-left-over: the address of the former member */
} FindingFix;
DECLARE_RECORD(FindingFix, finding_fix);

typedef struct FindingRecord {
        Pool *pool;
        const char *id, *severity;
        const char *host;    /* NULL: it is about the cluster */
        const char *subject; /* such as a folder, if a host can have several findings with this ID */
        const char *cause, *evidence;
        const char *command, *where; /* NULL: there is no command; it is for this host */
        bool only_checks;            /* the command fixes nothing, so only JSON shows it */
        bool fixable;
        const FindingFix *fix;
        const Hint *hints; /* all commands, also those in the evidence */
        size_t n_hints;
        const Hint *next_steps, *give_up_steps; /* of the findings about cluster.cnf and the installation */
        size_t n_next_steps, n_give_up_steps;
} FindingRecord;
DECLARE_RECORD(FindingRecord, finding_record);

/* The subject of root-client-missing if a member with the root client runs the doctor regularly. */
#define FINDING_LEFT_TO_HOLDER "checked elsewhere"
