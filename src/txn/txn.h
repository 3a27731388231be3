/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The transaction: runs a plan's steps in order with a log written ahead of every change, and, on any failure before
 * the point of no return, undoes all of it. It knows no host, no etcd and no bus: what a step does is the step's, and
 * what surrounds it (snapshots, the undo, the journal, waiting) is asked of TxnOps.
 *
 *   intent (fsync) → snapshot → apply → prove → done (fsync)   commit (fsync) instead of done at the point of no return
 *   failed, or revert → undo (fsync) → undo_commit() → back (fsync) → undo() → end
 *
 * A process may die at any of these points; txn_recover() of another process goes on from the log. */

#include "step.h"
#include "txn-log.h"

typedef struct Txn Txn;

typedef enum TxnPhase {
        TXN_PHASE_INTENT,
        TXN_PHASE_DONE,
        TXN_PHASE_SKIPPED,
        TXN_PHASE_FAILED,
        TXN_PHASE_UNDO,
        TXN_PHASE_UNDONE,
        TXN_PHASE_UNDO_FAILED,
        TXN_PHASE_RETRY,
        TXN_PHASE_END, /* step is NULL, state is the outcome */
} TxnPhase;

typedef struct TxnReport {
        TxnPhase phase;
        const Step *step;      /* that was entered last; where all is undone, the one in which it failed */
        TxnState state;        /* with TXN_PHASE_END */
        int error;             /* 0 or negative errno */
        const char *why;       /* NULL or a sentence */
        const char *cause;     /* of a step: `why` without its hints */
        bool again;            /* the same was reported before, by this worker or by one before it */
        uint64_t since, until; /* CLOCK_BOOTTIME: where it is tried again, from when to when */
} TxnReport;

typedef enum TxnWayOut {
        TXN_NO_WAY_OUT,
        TXN_TRY_AGAIN,
        TXN_SKIP_STEP, /* only a dispensable one */
} TxnWayOut;

typedef struct TxnOps {
        /* Before any function of a step is called: which one they are about from now on. Index from 1. May be NULL. */
        void (*enter)(Work *w, const Step *step, unsigned index, unsigned count);
        /* Snapshots every host that `step` changes; adds "HOST": "digest" pairs to `digests`. Idempotent. */
        int (*snapshot)(Work *w, const Step *step, json_t *digests, Error **reterr);
        /* Undoes the point of no return, as it may have happened in part, or come yet: once this is done, it never
         * will. */
        int (*undo_commit)(Work *w, Error **reterr);
        /* Then reverts all changes of the steps and unlocks, each host by itself: once unlocked, it may be changed by
         * others. Called again after a failure or a crash, and also if nothing was changed, so it checks the world
         * first. */
        int (*undo)(Work *w, Error **reterr);
        /* From now on nothing may be canceled: the transaction goes back, or forward after its commit. */
        void (*no_cancel)(Work *w);
        /* Reports to the journal and the status line. Never fails. */
        void (*report)(Work *w, const TxnReport *report);
        /* Waits before an undo or a forward step is tried again. */
        void (*pause)(Work *w, uint64_t usec);
        /* Whether this host is shutting down: then nothing is tried again, and the next boot goes on. May be NULL. */
        bool (*going_down)(Work *w);
        /* A sentence on what else to do where the transaction is stuck, or NULL; the caller frees it. May be NULL. */
        Error *(*advice)(Work *w);
        /* Called before a rollback is tried again, with the time since its first failure, if no retry can complete
         * the transaction instead. Returns true if it has done something that takes time. May be NULL. */
        bool (*while_waiting)(Work *w, uint64_t waited);
        /* Called when retries have run out. Returns true if something was given up, so that another try is worthwhile;
         * otherwise the transaction is stuck. May be NULL. */
        bool (*give_up)(Work *w);
        /* Called after that, with the last failure: whether the transaction rather ends as failed than is stuck. May be
 * NULL. */
        TxnWayOut (*way_out)(Work *w, const Error *why);
        /* Returns a sentence on what a completed or rolled-back transaction has not achieved, which makes it failed, or
         * NULL. Caller frees. May be NULL. */
        Error *(*missing)(Work *w);
        /* Called before the end is written, and before missing(). An error leaves the transaction to its recovery. May
         * be NULL. */
        int (*conclude)(Work *w, TxnState state, Error **reterr);
        /* Called last before the end is written, with the final state and its reason, which may be NULL. `complete`
         * tells that every step was done, or undone. Never fails. May be NULL. */
        void (*ending)(Work *w, TxnState state, const Error *why, bool complete);
        /* Asked before each step up to the commit, and answers like Step.check. May be NULL. */
        int (*may_begin)(Work *w, const Step *step, Error **reterr);
        /* Why -ECANCELED came, as a sentence that the caller frees; NULL: as the step says. May be NULL. */
        Error *(*canceled)(Work *w);
        /* Whether a transaction that goes back ends as refused, although it has begun steps that change something. May
         * be NULL. */
        bool (*is_refusal)(Work *w);
} TxnOps;

typedef struct TxnLimits {
        uint64_t recover_usec; /* how long undo, or forward steps, are tried again before the transaction is stuck */
        uint64_t pause_usec;   /* between two tries */
} TxnLimits;

/* `steps` (n of them) and `ops` are borrowed and must outlive the transaction. */
int txn_new(const char *dir, const Step *const *steps, size_t n, const TxnOps *ops, const TxnLimits *limits, Work *w,
            Txn **ret, Error **reterr) _must_check_;
Txn *txn_free(Txn *t);
DEFINE_CLEANUP(Txn *, txn_free)

/* Replaces the steps. The new list may only lack steps that were not begun. */
void txn_replace_steps(Txn *t, const Step *const *steps, size_t n);

/* Runs the plan from its beginning: the log must be empty (-EEXIST: recover it instead). Returns the state it ended in,
 * a final one or TXN_STUCK, or a negative errno where even the log could not be written: the transaction is then open
 * and must be recovered. */
int txn_run(Txn *t, Error **reterr) _must_check_;

/* Brings a transaction whose worker has died, or that is stuck, to an end: back before its commit, forward after it.
 * Where it has ended nothing is done. Returns as txn_run(). */
int txn_recover(Txn *t, Error **reterr) _must_check_;

/* Tells txn_recover() how the worker has died, as in "was killed for lack of memory". The text must outlive the Txn. */
void txn_explain_death(Txn *t, const char *how);

/* The transaction was begun by another host, whose log is lost: whether its point of no return happened is asked of the
 * world; with `reverted` it was being rolled back, and is; with `back` the point of no return was undone. Only
 * txn_recover() is left to do. `why` is why it is not run to its end. */
int txn_adopt(Txn *t, bool reverted, bool back, const Error *why, Error **reterr) _must_check_;

/* Ends the transaction as it is: refused, stuck, or as another host has ended it. Returns the state. */
int txn_end(Txn *t, TxnState state, const Error *why, Error **reterr) _must_check_;

/* Records that the point of no return has not happened, or has been undone. */
int txn_record_back(Txn *t, Error **reterr) _must_check_;

/* From here until txn_revert() or txn_refuse_revert() it is checked whether a transaction that succeeded can be rolled
 * back. The check may lock something: until it is over, the transaction has not ended, and who recovers it must unlock
 * that, and refuse. */
int txn_begin_revert_check(Txn *t, Error **reterr) _must_check_;

/* Rolls a transaction that succeeded back, as if it failed now; the caller has made sure that nothing it would undo was
 * changed since by somebody else. `why` is the sentence for it. Returns as txn_run(); -EINVAL where it has
 * not. After a crash in it, the recovery goes on backwards. */
int txn_revert(Txn *t, const Error *why, Error **reterr) _must_check_;
/* Logs that a rollback was requested and refused; the transaction's outcome is unchanged. */
int txn_refuse_revert(Txn *t, const Error *why, Error **reterr) _must_check_;

/* Whether the step may have changed something; whether it was begun, and how it ended is not known. */
bool txn_was_begun(const Txn *t, const Step *step);
bool txn_is_open(const Txn *t, const Step *step);
/* Returns the time of the first record (CLOCK_REALTIME), or 0 if the log is empty. */
uint64_t txn_began_at(const Txn *t);
/* Returns when the transaction got stuck first since it last ended otherwise (CLOCK_REALTIME), or 0. */
uint64_t txn_stuck_since(const Txn *t);

bool txn_is_undoing(const Txn *t);
/* Returns whether the point of no return is undone, so that only the hosts remain to be rolled back. */
bool txn_is_back(const Txn *t);

/* Returns whether it is certain in which direction the transaction ends. That is unknown only between the start of the
 * point of no return and the record that it was passed or undone. */
bool txn_is_decided(const Txn *t);

/* Returns whether the transaction had succeeded, and txn_revert() was called. */
bool txn_is_reverted(const Txn *t);

/* As txn_records_have_failure(). */
bool txn_has_failure(const Txn *t);

/* What a step must know again after a crash: a durable record in the log. `value` is stolen, also on failure. The
 * newest value of a key is recalled, borrowed; NULL where none. `error` (may be NULL) is the error whose sentence
 * stands in the value; txn_recall_error() gives that sentence its data back, as txn_noted_error() does. */
int txn_remember(Txn *t, const char *key, json_t *value, const Error *error, Error **reterr) _must_check_;
const json_t *txn_recall(const Txn *t, const char *key);
Error *txn_recall_error(const Txn *t, const char *text);
