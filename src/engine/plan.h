/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A plan lists the steps of one kind of job in order. What is done for one node after the other stands in it once, and
 * in the steps of a job once for each of its nodes: start, sync, promote, start-2, sync-2, promote-2. */

#include <stddef.h>

#include "basic/cleanup.h"
#include "protocol/job-kind.h"
#include "txn/step.h"
#include "txn/txn-log.h"
#include "hooks.h"

struct Aftermath;
struct Tasks;
struct HistoryEntry;
struct Host;
struct Work;

/* All that the engine knows of a kind, beside its traits. Every function may be NULL. */
typedef struct Plan {
        const Step *const *steps;
        unsigned n;

        /* ---- the kind's share in the skeleton, steps/skeleton.h ---- */

        const struct Examination *examination;
        const struct Verification *verification;
        /* Returns the job whose lock this one takes over on a host. Without the function, the request names it. */
        const char *(*stale_lock)(const struct Work *w, const struct Host *h);
        void (*state_free)(void *state); /* frees Work.state */

        /* ---- recovery ---- */

        bool gives_up_at_once;     /* it is stuck only while no quorum serves; see recover/way-out.h */
        bool decides_without_etcd; /* the recovery needs no root client */
        /* Tells the roster what a dead worker may have done, from the job's log. */
        void (*recall)(struct Work *w);
        int (*undo_commit)(struct Work *w, Error **reterr); /* as TxnOps has it */
        /* Undoes requests of this host that reached etcd after another host had rolled the job back. */
        int (*undo_late)(struct Work *w, Error **reterr);
        /* Repeats the steps after the point of no return for a host that has missed them. Without the function, the
         * host gets the step "finish" if the plan has it. */
        int (*finish_host)(struct Work *w, struct Host *h, Error **reterr);

        /* ---- the end; the caller frees the sentences ---- */

        /* Undoes what lies outside the hosts' snapshots, once they are unlocked. It cannot change the outcome. */
        void (*after_rollback)(struct Work *w);
        /* Returns a sentence on what the job has not achieved, which makes it a failed one, or NULL. */
        Error *(*missing)(struct Work *w);
        /* The same for a job that another host has completed, with only the steps up to "unlock". */
        Error *(*missing_after_takeover)(struct Work *w);
        bool (*is_refusal)(const struct Work *w);                                /* as TxnOps has it */
        void (*describe_aftermath)(struct Work *w, struct Aftermath *aftermath); /* see aftermath.h */
        /* Adds the tasks of a job that has gone forward, and calls restarts_add_tasks() where those belong. */
        void (*list_tasks)(struct Work *w, struct Tasks *left);
        /* Adds to the entry of a job that has gone forward. */
        int (*describe_entry)(struct Work *w, struct HistoryEntry *entry);
} Plan;

#define PLAN_STEPS(array) .steps = (array), .n = ELEMENTSOF(array)

/* What the program supplies to the engine. */
typedef struct PlanLookup {
        /* Finds a kind by its name; NULL names the default kind. Returns NULL for an unknown name. */
        const Plan *(*find)(const char *name, const JobKind **ret_kind);
        const Hooks *hooks;
} PlanLookup;

typedef struct StepList {
        const Step **steps; /* those with a node are owned */
        size_t n;
} StepList;

void plan_expand(const Plan *plan, size_t nodes, StepList *ret);
void step_list_done(StepList *l);

/* Whether a job's step is that one of the plan. Only the steps for a node are copies; others may share a function. */
static inline bool step_is(const Step *s, const Step *of_plan) {
        if (s->node == 0)
                return s == of_plan;
        return of_plan->each_node && s->apply == of_plan->apply;
}
