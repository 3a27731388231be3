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
        Config *config;
        Roster roster;
        Reporter reporter;

        StepList steps;
        const Step *step; /* the present one */
        Txn *transaction;
        Revert revert;
        char *taken_over_from;   /* the job's host, where this is not it; NULL otherwise */
        int cancel_fd;           /* readable: the operator wants it back; -1: too late */
        int installer_cancel_fd; /* the same for the vendor's installer, also after the point of no return */

        EtcdClient *etcd;
        EtcdAccess access;
        uint64_t late_since; /* CLOCK_BOOTTIME: when etcd last left a change of members unanswered; 0: never */

        /* What the preflight and the backup have found. */
        size_t present;        /* members of the cluster, where all of the nodes vote already; else 0 */
        const char *needless;  /* why no further step has anything to do, static; or NULL */
        struct Backup *backup; /* the one that is proved or restored; owned */
        uint64_t db_size;      /* bytes of the largest member's database */
        uint64_t copy_rate;    /* how fast they were read, bytes a second; 0: not known yet */
};

/* Reads job.json and configuration; no connection is made yet. */
int work_load(const char *job, int cancel_fd, Work **ret, char **reterr) _must_check_;
Work *work_free(Work *w);
DEFINE_CLEANUP(Work *, work_free)

/* Creates a Work for a probe, without a job. `request` is {"nodes": […], "options": {…}}, `dir` is where it may keep
 * files. */
int work_new_probe(const json_t *request, const char *dir, int cancel_fd, Work **ret, char **reterr) _must_check_;

/* Reads job.json or plan.json. */
int job_record_read(const char *path, json_t **ret, char **reterr) _must_check_;

/* That step of the plan, as the job does it for a node (0: for the job); NULL where it does not. */
const Step *work_step(const Work *w, const Step *of_plan, unsigned node);
static inline bool work_was_begun(const Work *w, const Step *of_plan, unsigned node) {
        return txn_was_begun(w->transaction, work_step(w, of_plan, node));
}

/* Returns the path of the generated package, which only root may read. Caller frees. */
char *work_package_path(const Work *w);

/* Sleeps, or returns -ECANCELED when the operator cancels. */
int work_sleep(Work *w, uint64_t usec) _must_check_;
void work_no_cancel(void *world);

extern const TxnOps work_ops;
