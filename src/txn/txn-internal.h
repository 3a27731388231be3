/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* txn.c executes the plan; txn-progress.c derives its progress from the log. */

#include "txn.h"

typedef enum StepProgress {
        STEP_UNTOUCHED,
        STEP_SKIPPED,
        STEP_BEGUN, /* an intent, no done: whether it happened only the world knows */
        STEP_DONE,
} StepProgress;

struct Txn {
        TxnLog *log;
        const Step *const *steps;
        size_t n_steps;
        size_t at;              /* the step that was entered last */
        StepProgress *progress; /* of each step, as the log records */
        bool committed;         /* and not reverted since */
        bool reverted;
        bool adopted;          /* begun by another host, so its progress must be probed */
        bool undoing, back;    /* the undo was begun; the point of no return is undone, for good */
        uint64_t since, until; /* what is being tried again failed first, and is given up; CLOCK_BOOTTIME */
        const char *death;     /* how the last worker has ended, or NULL */
        const TxnOps *ops;
        TxnLimits limits;
        Work *work;
};

/* Index of the step that is the point of no return; where the plan has none, of the last one. */
size_t txn_commit_of(const Txn *t);
void txn_adopt_progress(Txn *t); /* whether its point of no return happened is to be asked of the world */

/* Returns whether the step was begun, not finished, and will not be retried. */
bool txn_is_abandoned(const Txn *t, size_t i);
/* Returns the final state of a transaction that ends in this step, before its commit. */
TxnState txn_end_in(const Txn *t, size_t i);
/* Returns whether the log lacks only its end record. */
bool txn_is_complete(const Txn *t);
