/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Pure functions that tell whether a job is still to be recovered: by its log, by the history, and by its hosts in a
 * takeover. job-recover.c has the choice between forward and back. The models in tests/model check the rules. */

#include "protocol/history-entry.h"
#include "protocol/host-answers.h"
#include "txn/txn-log.h"

typedef enum Course {
        COURSE_NOTHING,      /* the job has ended, or is stuck and nobody has asked for another try */
        COURSE_REVERT_CHECK, /* the check whether it can be rolled back was interrupted: its hosts are released */
        COURSE_TRANSACTION,  /* the engine goes on from the log */
} Course;

Course choose_course(const TxnRecords *records, bool retry);

typedef enum Fate {
        FATE_CURRENT,    /* the history has not gone on without the job */
        FATE_DISPLACED,  /* a rescue or a restore has ended it */
        FATE_TAKEN_OVER, /* another host has ended it without this one */
        FATE_PASSED,     /* a later job has changed the cluster */
} Fate;

/* For a job that the host at `address` is about to recover. `base` is the entry on which it builds, or NULL. `found` is
 * the last entry since then that names the job, or empty, and `last` is the history's last. */
Fate choose_fate(const char *job, const char *address, const char *base, const HistoryEntry *found,
                 const HistoryEntry *last);

/* What the hosts whose locks a takeover has taken know of the job. */
typedef struct Evidence {
        bool succeeded; /* on a host: the job was ending, or a rollback was being checked */
        bool released;  /* such a host was not locked again */
        bool reverting; /* a host's plan says that the job had succeeded, and was being rolled back */
        bool back;      /* a host was released as rolled back: no new node was in the cluster any more */
        bool decided;   /* a host's plan has the decision to go forward */
} Evidence;

void evidence_add(Evidence *evidence, const TakeLockAnswer *answer);

typedef enum Verdict {
        VERDICT_SUCCEEDED, /* only locks are left */
        VERDICT_REVERT,    /* the rollback of the finished job goes on */
        VERDICT_RECOVER,   /* the job is recovered as on its own host */
        VERDICT_UNKNOWN,   /* the hosts that do not answer may have acted on a decision */
} Verdict;

/* `unread` of the job's `members` could not be asked. */
Verdict choose_verdict(const Evidence *evidence, bool decides_without_etcd, size_t unread, size_t members);
