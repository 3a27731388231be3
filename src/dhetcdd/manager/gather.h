/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* "systemctl start dhetcd-add@A dhetcd-add@B" is one job, although each unit requests only its own node. The job of the
 * first request stays queued for a moment, so that the others can join it. The job is refused if a unit that was
 * started at the same time has failed, or sends no request. */

#include "caller.h"
#include "request.h"
#include "store.h"

typedef struct Gather {
        JobStore *store;
        json_t *requests; /* { UNIT: { "job", "node", "usec" } }: the job that has last dealt with each unit */
        sd_event_source *timer;
} Gather;

void gather_done(Gather *g);

/* Holds back a job that was just queued for the request. */
void gather_begin(Gather *g, Job *j, const Caller *caller);

/* Returns 1 if the request's nodes were merged into *ret, 0 if it needs a job of its own. */
int gather_join(Gather *g, const JobRequest *q, const Caller *caller, Job **ret, Error **reterr) _must_check_;
