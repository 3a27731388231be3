/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The places where the engine calls src/hooks, a layer above it. They apply to all job types, because a job that
 * does not run the Deephaven installer also reports on Deephaven. No member may be NULL. */

#include "txn/txn.h"

struct PlanAnswer;
struct View;
struct Work;

typedef struct Hooks {
        /* These create and free Work.hook_state. */
        void *(*state_new)(void);
        void (*state_free)(void *state);
        /* The keys of the notes that a host needs to take the job over. The list ends with NULL. */
        const char *const *takeover_notes;

        /* ---- the examination ---- */

        /* Adds to View.job before checks are run on the view. */
        void (*describe_job)(const struct Work *w, struct View *v);
        /* The last stage of the examination. It may refuse the job. */
        int (*examine)(struct Work *w, const struct View *v, Error **reterr);
        /* Adds hints to the error of a failed examination, and returns `error`. */
        int (*explain_refusal)(struct Work *w, const struct View *v, int error, Error **reterr);
        /* May refuse "dhetcd rollback", even with --force. The view has the hosts as the rollback would leave them. */
        int (*check_revert)(struct Work *w, const struct View *v, Error **reterr);
        /* Records the state of Deephaven before a job or "dhetcd rollback" changes anything. */
        int (*note_baseline)(struct Work *w, Error **reterr);
        /* Fails if the installer would deploy changes that the job's schedule has not approved. */
        int (*check_approval)(struct Work *w, Error **reterr);
        /* These add warnings and fields to the plan of a job that would not be refused. */
        void (*check_plan)(struct Work *w);
        void (*describe_plan)(const struct Work *w, struct PlanAnswer *answer);

        /* ---- interruptions ---- */

        /* Called when somebody may have stopped the worker. */
        void (*heed_stop)(struct Work *w);
        /* Called when another host may have taken the job over, and when a recovery has ruled that out. */
        void (*heed_takeover)(struct Work *w, bool is_possible);
        /* Called before a recovery continues. `records` is the job log as the interrupted worker has left it. */
        void (*heed_interruption)(struct Work *w, const TxnRecords *records);

        /* ---- the rollback and the end; see the members of TxnOps with the same names ---- */

        bool (*while_waiting)(struct Work *w, uint64_t waited);
        int (*conclude)(struct Work *w, TxnState state, Error **reterr);
        void (*ending)(struct Work *w, TxnState state, const Error *why, bool complete);
} Hooks;
