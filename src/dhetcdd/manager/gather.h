/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* "systemctl start dhetcd-add@A dhetcd-add@B" is one job, though PID 1 starts a unit for each, and each asks for its
 * own node. The first one's job is not begun for a moment, in which the others join it. Then PID 1 is asked: a unit
 * that is being started and has not asked yet is waited for, and the nodes are put in the order in which their units
 * were started. */

#include "caller.h"
#include "request.h"
#include "store.h"

typedef struct Gather {
        JobStore *store;
        json_t *instances;      /* { NAME: ADDRESS } of the units dhetcd-add@NAME that have asked */
        sd_event_source *timer; /* when the job that others may join is begun */
} Gather;

void gather_done(Gather *g);

void gather_begin(Gather *g, Job *j); /* the job was just queued, and is not begun for a moment */

/* Returns 1 if the request's nodes were merged into *ret, 0 if it needs a job of its own. */
int gather_join(Gather *g, const JobRequest *q, const Caller *caller, Job **ret, Error **reterr) _must_check_;
