/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A step: one entry of a transaction's plan. A step is data: its functions get the state of the job as `w` and
 * keep nothing of their own. All of them may be called again after a crash, so each checks the world before it
 * changes it. On failure they return a negative errno and set *reterr (cause, host, the command that fixes it). */

#include <limits.h>
#include <stdbool.h>

#include "basic/error.h"

/* The state of a job. The engine defines it, and a transaction only passes it on. */
typedef struct Work Work;

/* What a step will come to, as far as can be known before it is run. */
typedef struct StepForecast {
        bool skipped;            /* there will be nothing to do */
        unsigned restarts;       /* on which hosts the service is restarted, in the bits of Step.changes */
        bool perhaps;            /* … or not: `why` says when */
        unsigned stops;          /* on which hosts it is stopped, for a later step to start it */
        bool removes_dead;       /* after this step a dead member no longer counts towards the quorum */
        unsigned seconds;        /* 0: about one */
        bool runs_installer;     /* the duration is unknown, and Deephaven may be down meanwhile */
        unsigned outage_seconds; /* in which the cluster takes no writes; 0: as long as its restarts cause */
        const char *why;         /* a sentence without a full stop, static; NULL: nothing to say */
} StepForecast;

/* Step.apply returns this value if the job has to end before the step did anything that a rollback cannot undo. It may
 * put the reason into *reterr. The step then counts as skipped, and TxnOps.may_begin must refuse the next one. */
#define STEP_RESULT_SKIPPED INT_MAX

/* The reason for the failure of a transaction starts with the name of the step and this separator. */
#define STEP_NAME_SEPARATOR ": "

typedef struct Step {
        const char *name;  /* [a-z0-9-]{1,32}: in the log, the journal and the snapshots' names */
        const char *title; /* what it does, as a sentence without a full stop: "Restarting members one at a time" */

        /* Which hosts it changes: bits that mean something to the plan's snapshot() only. 0: no host's files. */
        unsigned changes;

        /* The vendor's scripts that it runs, then NULL: for the plan's own functions, as above. NULL: none. */
        const char *const *scripts;

        unsigned asks;      /* which hosts it needs beside those: the same bits */
        const char *undoes; /* what the undo comes to, as a clause ("they get their old files back"); NULL: nothing */
        void (*foresee)(Work *w, StepForecast *forecast); /* after the first step; NULL: nothing to say */

        bool each_node; /* done for one node of the job after the other: plan_expand() makes a step of each */
        unsigned node;  /* which one this is for, from 1; 0: the job */

        bool locks_all;   /* it locks the other hosts, which know nothing of the job before it */
        bool refuses;     /* failing here means that nothing was asked of any host: refused, not rolled back */
        bool dispensable; /* if it keeps failing after the point of no return, the later steps are safe without it */
        bool point_of_no_return; /* once done, what follows is tried again, not undone. Of a step for each node: the
                                  * last one */

        /* May it begin? 1: yes. 0: there is nothing to do, *reterr says why, the step is skipped. NULL: yes. */
        int (*check)(Work *w, Error **reterr);
        int (*apply)(Work *w, Error **reterr); /* NULL: nothing to change */
        int (*prove)(Work *w, Error **reterr); /* NULL: apply proves itself. Never changes anything */

        /* Only of a point of no return: did it happen? 1 yes, 0 no. Asked when an intent has no "done". */
        int (*happened)(Work *w, Error **reterr);

        /* Only of what can neither be undone nor tried again, as the vendor's installer: ends what may still run of it
         * when its worker has died. Where such a step fails, the transaction ends as failed; what was done before the
         * point of no return is undone, what was done after it stays. */
        int (*abandon)(Work *w, Error **reterr);
} Step;
