/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "txn-internal.h"

#include "basic/error.h"
#include "basic/string-util.h"

size_t txn_commit_of(const Txn *t) {
        size_t i = 0;

        while (i + 1 < t->n_steps && !t->steps[i]->point_of_no_return)
                i++;
        return i;
}

void txn_adopt_progress(Txn *t) {
        t->adopted = true;
        t->at = txn_commit_of(t);
        t->progress[t->at] = STEP_BEGUN;
}

/* Steps run in order. One that has no record, although a later one has, was not in the plan of the release that wrote
 * the log: it is not made up for, out of its place. */
static void skip_newer_steps(Txn *t) {
        for (size_t i = 0; i < t->at; i++)
                if (t->progress[i] == STEP_UNTOUCHED)
                        t->progress[i] = STEP_SKIPPED;
}

static StepProgress progress_after(TxnRecordType type) {
        if (type == TXN_RECORD_INTENT)
                return STEP_BEGUN;
        if (type == TXN_RECORD_DONE || type == TXN_RECORD_COMMIT)
                return STEP_DONE;
        return type == TXN_RECORD_SKIPPED ? STEP_SKIPPED : STEP_UNTOUCHED;
}

static void load_progress(Txn *t) {
        FOREACH_ITEM (record, txn_log_records(t->log), items) {
                TxnRecordType type = record->type;
                StepProgress progress = progress_after(type);

                if (type == TXN_RECORD_ADOPTED)
                        txn_adopt_progress(t);
                t->committed = (t->committed || type == TXN_RECORD_COMMIT) && type != TXN_RECORD_REVERT;
                t->reverted = t->reverted || type == TXN_RECORD_REVERT;
                t->undoing = t->undoing || type == TXN_RECORD_UNDO;
                t->back = t->back || type == TXN_RECORD_BACK;
                for (size_t n = 0; n < t->n_steps && progress != STEP_UNTOUCHED; n++)
                        if (streq(t->steps[n]->name, record->step)) {
                                t->progress[n] = progress;
                                t->at = n;
                        }
        }
}

void txn_replace_steps(Txn *t, const Step *const *steps, size_t n) {
        free(t->progress);
        t->progress = xcalloc(n, sizeof(StepProgress));
        t->steps = steps;
        t->n_steps = n;
        t->at = 0;
        load_progress(t);
        skip_newer_steps(t);
}

int txn_new(const char *dir, const Step *const *steps, size_t n, const TxnOps *ops, const TxnLimits *limits, Work *w,
            Txn **ret, Error **reterr) {
        _cleanup_(txn_freep) Txn *t = xcalloc(1, sizeof(Txn));
        int r;

        *t = (Txn){ .ops = ops, .limits = *limits, .work = w };

        r = txn_log_open(dir, /* create= */ true, &t->log, reterr);
        if (r < 0)
                return r;

        txn_replace_steps(t, steps, n);

        *ret = TAKE_PTR(t);
        return 0;
}

Txn *txn_free(Txn *t) {
        if (!t)
                return NULL;
        txn_log_free(t->log);
        free(t->progress);
        free(t);
        return NULL;
}

int txn_remember(Txn *t, const char *key, json_t *value, const Error *error, Error **reterr) {
        _cleanup_json_ json_t *owned = value;

        return txn_log_append(t->log, TXN_RECORD_NOTE, &(TxnRecord){ .key = key, .value = owned, .of_note = error },
                              reterr);
}

const json_t *txn_recall(const Txn *t, const char *key) {
        return txn_noted(txn_log_records(t->log), key);
}

Error *txn_recall_error(const Txn *t, const char *text) {
        return txn_noted_error(txn_log_records(t->log), text);
}

/* ---- asking ---- */

/* A step that returns STEP_RESULT_SKIPPED may already have made preparations, which the rollback has to undo. */
static bool has_started(const Txn *t, size_t i) {
        if (t->progress[i] == STEP_SKIPPED)
                return txn_is_recorded(txn_log_records(t->log), TXN_RECORD_INTENT, t->steps[i]->name, NULL);
        return t->progress[i] != STEP_UNTOUCHED;
}

/* Whether only steps that ask nothing of any host were begun: then nothing was changed. */
static bool nothing_asked(const Txn *t) {
        for (size_t i = 0; i < t->n_steps; i++)
                if (has_started(t, i) && !t->steps[i]->refuses)
                        return false;
        return true;
}

bool txn_is_abandoned(const Txn *t, size_t i) {
        return t->steps[i]->abandon && t->progress[i] == STEP_BEGUN && !t->reverted;
}

TxnState txn_end_in(const Txn *t, size_t i) {
        if (txn_is_abandoned(t, i))
                return TXN_FAILED;
        if (t->ops->is_refusal && t->ops->is_refusal(t->work))
                return TXN_REFUSED;
        return nothing_asked(t) ? TXN_REFUSED : TXN_ROLLED_BACK;
}

bool txn_is_complete(const Txn *t) {
        for (size_t i = 0; i < t->n_steps; i++)
                if (t->progress[i] != STEP_DONE && t->progress[i] != STEP_SKIPPED)
                        return false;
        return !t->undoing && !t->reverted;
}

static StepProgress progress_of(const Txn *t, const Step *step) {
        for (size_t i = 0; i < t->n_steps; i++)
                if (t->steps[i] == step)
                        return t->adopted ? STEP_BEGUN : t->progress[i];
        return STEP_UNTOUCHED;
}

bool txn_was_begun(const Txn *t, const Step *step) {
        return progress_of(t, step) == STEP_BEGUN || progress_of(t, step) == STEP_DONE;
}

uint64_t txn_began_at(const Txn *t) {
        const TxnRecords *records = txn_log_records(t->log);

        return records->n_items > 0 ? (uint64_t) records->items[0].time : 0;
}

uint64_t txn_stuck_since(const Txn *t) {
        uint64_t since = 0;

        FOREACH_ITEM (line, txn_log_records(t->log), items) {
                if (line->type != TXN_RECORD_END)
                        continue;
                if (!streq(line->state, txn_state_to_string(TXN_STUCK)))
                        since = 0;
                else if (since == 0)
                        since = (uint64_t) line->time;
        }
        return since;
}

bool txn_is_undoing(const Txn *t) {
        return t->undoing;
}

bool txn_is_back(const Txn *t) {
        return t->back;
}

bool txn_is_decided(const Txn *t) {
        return t->committed || t->back || t->progress[txn_commit_of(t)] != STEP_BEGUN;
}

bool txn_is_open(const Txn *t, const Step *step) {
        return progress_of(t, step) == STEP_BEGUN;
}

bool txn_is_reverted(const Txn *t) {
        return t->reverted;
}

bool txn_has_failure(const Txn *t) {
        return txn_records_have_failure(txn_log_records(t->log));
}
