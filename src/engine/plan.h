/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A plan lists the steps of one kind of job in order. What is done for one node after the other stands in it once, and
 * in the steps of a job once for each of its nodes: start, sync, promote, start-2, sync-2, promote-2. */

#include <stddef.h>

#include "basic/cleanup.h"
#include "protocol/job-kind.h"
#include "txn/step.h"

struct Host;
struct Work;

typedef struct Plan {
        const Step *const *steps;
        unsigned n;
        int (*undo_commit)(struct Work *w, char **reterr); /* as TxnOps has it; NULL: nothing to undo */
        char *(*missing)(struct Work *w); /* as TxnOps has it, beside what holds for every job; may be NULL */
        /* Does to a host that has missed them what the steps after the point of no return do; NULL: finish_host(). */
        int (*finish_host)(struct Work *w, struct Host *h, char **reterr);
        bool decides_without_etcd; /* its recovery needs no root client */
} Plan;

typedef struct StepList {
        const Step **steps; /* those with a node are owned */
        size_t n;
} StepList;

int plan_expand(const Plan *plan, size_t nodes, StepList *ret) _must_check_;
void step_list_done(StepList *l);

/* Whether a job's step is that one of the plan. Only the steps for a node are copies; others may share a function. */
static inline bool step_is(const Step *s, const Step *of_plan) {
        if (s->node == 0)
                return s == of_plan;
        return of_plan->each_node && s->apply == of_plan->apply;
}
