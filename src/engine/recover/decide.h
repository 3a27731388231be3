/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The decisions of a recovery, as pure functions. The models in tests/model check the rules behind them. */

#include "protocol/host-answers.h"
#include "txn/txn-log.h"

typedef enum Course {
        COURSE_NOTHING,      /* the job has ended, or is stuck and nobody has asked for another try */
        COURSE_REVERT_CHECK, /* the check whether it can be rolled back was interrupted: its hosts are released */
        COURSE_TRANSACTION,  /* the engine goes on from the log */
} Course;

Course choose_course(const TxnRecords *records, bool retry);

typedef enum JobEnd { END_FORWARD, END_BACK } JobEnd;

/* Returns the end to which a host is brought that has missed the job's. */
JobEnd choose_end(const TxnRecords *records);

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
