/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a rescue share. Only this host takes part: the member that survived. */

#include "engine/cluster/quorum.h"
#include "engine/work.h"

/* What rescue-probe found. */
typedef struct RescueView {
        HostFacts facts; /* this host's */
        Host *own;
        View view;
} RescueView;

/* rescue-report.c: logs the plan. */
void rescue_report_plan(Work *w, const RescueView *v);
char *rescue_command(const Work *w); /* what really does it; caller frees */

/* rescue-alone.c: waits until this member answers a linearizable read as a cluster of one voter. 0, or why not. */
int rescue_wait_alone(Work *w, uint64_t timeout, char **reterr) _must_check_;

/* rescue-start.c: starts and enables etcd, and waits until it answers; also where a part of it was done before. */
int rescue_start_alone(Work *w, const char *step, char **reterr) _must_check_;
/* Stops etcd again, as the first part of the undo, so that no more clients are served. */
int rescue_stop_again(Work *w, char **reterr) _must_check_;
/* Takes force-new-cluster out of config.yaml again. */
int rescue_stop_forcing(Work *w, const char *step, char **reterr) _must_check_;
bool rescue_has_answered(const Work *w); /* and so it is noted in the log */
