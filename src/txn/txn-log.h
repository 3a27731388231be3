/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The write-ahead log of one transaction: DIR/log.jsonl, one record a line, appended and fsynced before the call
 * returns. Every record has "seq" (from 1, no gaps), "time" (CLOCK_REALTIME, microseconds), "type", and, last, "sum":
 * the first 16 hexadecimal digits of the SHA-256 over the previous record's sum and this record's bytes, so that a
 * record that is missing, doubled or changed is noticed. A damaged *last* record is what a crash leaves and is cut off
 * when the log is opened for writing; damage before that is refused with -EBADMSG and what to do. The first
 * record has the "format" (json-file.h); a log with a record of a newer format is refused with -EPROTONOSUPPORT. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/problem.h"

#define TXN_LOG_SIZE_MAX (16U * 1024U * 1024U)
#define TXN_LOG_FULL (1024U * 1024U) /* from here on, what only says once more that something failed is not written */
#define TXN_TEXT_MAX 4096U           /* of a "why", a "cause" and an "advice"; what is longer is cut */

typedef enum TxnRecordType {
        TXN_RECORD_UNKNOWN, /* written by another release */
        TXN_RECORD_INTENT,
        TXN_RECORD_SNAPSHOT,
        TXN_RECORD_DONE,
        TXN_RECORD_COMMIT,
        TXN_RECORD_SKIPPED,
        TXN_RECORD_FAILED,
        TXN_RECORD_UNDO,
        TXN_RECORD_BACK,
        TXN_RECORD_UNDO_FAILED,
        TXN_RECORD_END,
        TXN_RECORD_NOTE,
        TXN_RECORD_ADOPTED,
        TXN_RECORD_PROBE,
        TXN_RECORD_REVERT,
        TXN_RECORD_REVERT_REFUSED,
} TxnRecordType;

typedef struct TxnRecord {
        int64_t seq;
        TxnRecordType type; /* no field: see `texts` */
        int64_t time;
        const char *step;
        const char *state;                 /* of an "end" */
        const Error *why, *cause, *advice; /* no field: see `texts` */
        int error;                         /* a positive errno */
        const json_t *digests;             /* of a "snapshot", by host */
        const char *key;                   /* of a "note" */
        const json_t *value;
        const Error *of_note; /* no field: for the writer, the error whose sentence stands in the value */

        /* Only the log itself sets the rest, which is how it stores the type and the errors above. */
        struct {
                const char *type, *why, *cause, *advice;
        } texts;
        Error *problems; /* those errors that have any data */
        size_t n_problems;
        int format;       /* in the first record */
        const char *boot; /* the boot ID, in "intent" and "revert" records; NULL up to 1.9.0 */
} TxnRecord;
DECLARE_RECORD_PART(TxnRecord, txn_record);

typedef struct TxnRecords {
        Pool *pool;
        TxnRecord *items;
        size_t n_items;
} TxnRecords;

TxnRecords *txn_records_free(TxnRecords *records);
DEFINE_CLEANUP(TxnRecords *, txn_records_free)

/* Reads one more record, and keeps a reference to `json`. Returns -EBADMSG if it is invalid. */
int txn_records_add(TxnRecords *records, json_t *json) _must_check_;

/* Returns whether a step has failed for another reason than a cancellation. `records` may be NULL. */
bool txn_records_have_failure(const TxnRecords *records);

typedef struct TxnLog TxnLog;

/* Opens DIR/log.jsonl, made when `create` (the directory must be there), with room on the disk for the records of one
 * transaction and its undo. One writer at a time: -EBUSY when another
 * process has it open (an flock on it). */
int txn_log_open(const char *dir, bool create, TxnLog **ret, Error **reterr) _must_check_;
TxnLog *txn_log_free(TxnLog *l);
DEFINE_CLEANUP(TxnLog *, txn_log_free)

/* Appends {seq, time, type, ...fields} durably; `fields` may be NULL and is borrowed. After a failed write the record
 * is not there: what was written of it is cut off, and as long as that fails too, no further record is taken
 * (-EIO). */
int txn_log_append(TxnLog *l, TxnRecordType type, const TxnRecord *fields, Error **reterr) _must_check_;

/* Like txn_log_append(), for failures that may recur for days with varying text. Appends nothing if the log is full and
 * has a record of this type and step, or if it ends with a stuck end that suffices. `again`: it was stuck with the same
 * text before. */
int txn_log_append_failure(TxnLog *l, TxnRecordType type, const TxnRecord *fields, Error **reterr) _must_check_;
int txn_log_append_end(TxnLog *l, bool again, const TxnRecord *fields, Error **reterr) _must_check_;
bool txn_log_is_full(const TxnLog *l);

/* All records so far; borrowed. An append moves the items, but not what they point to. */
const TxnRecords *txn_log_records(const TxnLog *l);

/* Reads without locking or changing anything; a torn last record is left out and *ret_torn (may be NULL) says so. */
int txn_log_read(const char *dir, TxnRecords **ret, bool *ret_torn, Error **reterr) _must_check_;

/* The state derived from a log: what dhetcdd shows and what a recovery starts from. */
typedef enum TxnState {
        TXN_EMPTY,       /* no log, or nothing in it: nothing was done */
        TXN_RUNNING,     /* open: an intent was written, no end; before the commit: goes back */
        TXN_UNDOING,     /* open: rolling back */
        TXN_FORWARD,     /* open: past its point of no return, must be finished */
        TXN_SUCCEEDED,   /* ended */
        TXN_ROLLED_BACK, /* ended */
        TXN_REFUSED,     /* ended: preflight said no, nothing was changed */
        TXN_FAILED,      /* ended: a step failed that can neither be undone nor tried again */
        TXN_STUCK,       /* ended until somebody helps */
        _TXN_STATE_MAX,
} TxnState;
const char *txn_state_to_string(TxnState s); /* "empty", "running", …, "rolled-back", "stuck" */
TxnState txn_state_of(const TxnRecords *records);
const TxnRecord *txn_find_newest(const TxnRecords *records, TxnRecordType type); /* NULL if there is none */
bool txn_was_committed(const TxnRecords *records);                               /* its point of no return was passed */
bool txn_state_is_final(TxnState s);                                             /* there is nothing left to recover */
bool txn_is_checking_revert(const TxnRecords *records); /* txn_begin_revert_check() was called, and is not over */

/* The newest note of that key, borrowed; NULL where there is none, or `records` is NULL. */
const json_t *txn_noted(const TxnRecords *records, const char *key);
/* Reads the newest notes as a record of that type, which stays valid as long as the pool. `records` may be NULL.
 * txn_load_notes() reads the log of a job of this host, and leaves the record empty if it cannot. */
void txn_read_notes(const TxnRecords *records, const RecordType *type, Pool **pool, void *ret);
void txn_load_notes(const char *jobs_dir, const char *job, const RecordType *type, Pool **pool, void *ret);
/* Returns a sentence of a note with the data that was noted with it. Caller frees; NULL for NULL. */
Error *txn_noted_error(const TxnRecords *records, const char *text);
/* The error of the newest "failed", "adopted", "revert", "revert-refused" or "end" record; borrowed, NULL where
 * none. */
const Error *txn_reason_of(const TxnRecords *records);
/* Why the transaction did not go on at first, without what has kept it from an end since; borrowed, NULL where none. */
const Error *txn_cause_of(const TxnRecords *records);
/* The sentence of the newest "end"; borrowed, NULL where none. */
const Error *txn_last_words_of(const TxnRecords *records);

/* These keep days of retries, as for an unreachable host, from filling the log. They return whether such a record of
 * the step exists (`why` NULL: any); whether it ended with the same text before; whether nothing was done since it
 * ended. */
bool txn_is_recorded(const TxnRecords *records, TxnRecordType type, const char *step, const Error *why);
bool txn_was_stuck(const TxnRecords *records, const Error *why, const Error *advice);
bool txn_is_at_end(const TxnRecords *records);
/* The sentence on what else to do, of the newest "end"; borrowed, NULL where none. */
const Error *txn_advice_of(const TxnRecords *records);

/* Returns whether the point of no return is undone. Such a transaction may still end as failed. */
bool txn_went_back(const TxnRecords *records);

/* Returns whether the last step or rollback is known to have started under another boot ID than the current one. */
bool txn_began_in_other_boot(const TxnRecords *records);
