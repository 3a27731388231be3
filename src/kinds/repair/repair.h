/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a repair (dhetcd doctor --fix) share. Its plan has this host, the voters that answer, and the hosts
 * that are repaired; all others are "lost": they have no part in it. */

#include "engine/steps/skeleton.h"
#include "engine/work.h"
#include "protocol/finding.h"

extern const Examination repair_examination;
extern const Step step_repair_config, step_repair_clients, step_repair_owner, step_repair_mounts, step_repair_try,
        step_repair_verify, step_repair_learner;

/* A finding that the job fixes. */
typedef struct Repair {
        const char *id, *host;
        FindingFix fix;
} Repair;
DECLARE_RECORD_PART(Repair, repair);

typedef struct RepairNotes {
        const Repair *repairs;
        size_t n_repairs;
} RepairNotes;
DECLARE_RECORD_PART(RepairNotes, repair_notes);

/* Returns the fix of the first finding with that ID about that host (NULL: any); NULL if there is none. */
const FindingFix *repair_find(const Work *w, const char *id, const char *host);

/* Adds the facts that are needed to find removed members in the client directories, if a job has removed any. */
int repair_gather_clients(Work *w, View *v, Error **reterr) _must_check_;
