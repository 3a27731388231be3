/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One job as its steps see it: the request, the roster, the transaction, the etcd client and the reporter. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/config.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd-access.h"
#include "etcd/etcd-client.h"
#include "plan.h"
#include "protocol/deadlines.h"
#include "report.h"
#include "request.h"
#include "roster-file.h"
#include "roster.h"
#include "txn/txn.h"

typedef enum Revert {
        REVERT_NONE,
        REVERT_CHECKING, /* whether the job, which has succeeded, can be rolled back */
        REVERT_GOES,
} Revert;

struct Work {
        char *job; /* its ID; NULL for a probe */
        char *dir; /* jobs/JOB */
        const Request *request;
        const Plan *plan;
        PlanLookup lookup; /* for the kinds of earlier jobs */
        void *state;       /* of the kind, in this process alone; notes.h has the state that survives a crash */
        void *hook_state;  /* the same for lookup.hooks */
        Config *config;
        Roster roster;
        Reporter reporter;

        StepList steps;
        const Step *step; /* the present one */
        Txn *transaction; /* NULL for a probe */
        struct Notes *notes;
        Revert revert;
        char *taken_over_from;     /* the job's host, where this is not it; NULL otherwise */
        int cancel_fd;             /* readable: the operator wants it back; -1: too late */
        int stop_fd;               /* the same, also after the point of no return; -1 in a recovery */
        bool stopped;              /* see work_is_stopped() */
        const char *given_up;      /* why the repetition of an interrupted job ends before its next step; static */
        bool shows_plan;           /* the probe answers the bus method Plan, and is not part of the doctor */
        struct Deferred *deferred; /* see deferred-refusal.h; NULL unless the probe collects its obstacles */
        bool tries_scripts;        /* the probe checks a job that is being scheduled; see steps/script-trial.h */

        Reconnector *reconnector;     /* NULL for a probe */
        _Atomic bool waited_in_vain;  /* see work_stop_waiting() */
        _Atomic unsigned login_waits; /* how often the job has started to wait for a login that fails */

        EtcdClient *etcd;
        EtcdAccess access;
        uint64_t late_since; /* CLOCK_BOOTTIME: when etcd last left a change of members unanswered; 0: never */

        /* What the examination and the backup have found. */
        const char *needless;      /* why no further step has anything to do, static; or NULL */
        uint64_t db_size;          /* bytes of the largest member's database */
        bool elects_early;         /* the only member will be told to elect itself after a restart */
        bool stops_at_once;        /* every member's etcd is known to have this trait of inspect/hazards.h */
        bool renews_without_token; /* the same */
        uint64_t copy_rate;        /* how fast they were read, bytes a second; 0: not known yet */
};

/* Reads job.json and configuration; no connection is made yet. */
int work_load(const char *job, PlanLookup lookup, int cancel_fd, Work **ret, Error **reterr) _must_check_;
Work *work_free(Work *w);
DEFINE_CLEANUP(Work *, work_free)

/* Creates a Work for a probe, without a job. `dir` is where it may keep files. */
int work_new_probe(const JobOrder *order, PlanLookup lookup, const char *dir, int cancel_fd, Work **ret,
                   Error **reterr) _must_check_;

/* That step of the plan, as the job does it for a node (0: for the job); NULL where it does not. */
const Step *work_step(const Work *w, const Step *of_plan, unsigned node);
static inline bool work_was_begun(const Work *w, const Step *of_plan, unsigned node) {
        return txn_was_begun(w->transaction, work_step(w, of_plan, node));
}

/* Returns whether the job had finished, and "dhetcd rollback" has undone its point of no return. */
static inline bool work_is_reverted(const Work *w) {
        return txn_is_back(w->transaction) && txn_is_reverted(w->transaction);
}

/* A needless job skips all steps but those that the transaction does not control. */
static inline bool work_skips(const Work *w, const Step *step) {
        return w->needless && !step->abandon;
}

/* Drops the nodes that the note "already-members" names from the request, with their steps. */
int work_drop_members(Work *w, Error **reterr) _must_check_;

/* Returns whether the job's record contains a request to cancel it, from "dhetcd cancel" or "systemctl stop". */
bool work_is_canceled(const Work *w);

/* Returns whether the request to cancel also terminates the installer. dhetcdd may then have stopped the worker's
 * unit. */
bool work_is_canceled_outright(const Work *w);

/* Returns whether the worker must exit even if that terminates the installer. Neither the end of the maintenance
 * window nor a cancel request with JobRecord.spare_installer counts. The call consumes pending signals, so
 * Work.cancel_fd is no longer readable afterwards. */
bool work_is_stopped(Work *w);

/* Like work_is_stopped(), but only for a shutdown or a direct stop of the worker's unit, not for a cancel request. */
bool work_is_interrupted(Work *w);

/* Returns who has stopped the worker, as a sentence; NULL if the job was canceled. */
const char *work_stop_cause(const Work *w);

/* Returns the path of the generated package, which only root may read. Caller frees. */
char *work_package_path(const Work *w);

/* Sleeps, or returns -ECANCELED when the operator cancels. */
int work_sleep(Work *w, uint64_t usec) _must_check_;
void work_no_cancel(Work *w);

extern const TxnOps work_ops;
