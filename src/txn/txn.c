/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "txn-internal.h"

#include "basic/error.h"
#include "basic/failpoint.h"
#include "basic/string-util.h"

#define SHUTTING_DOWN "this host is shutting down; the job continues after the next boot"

/* The failpoints' names begin with it. */
static _unused_ const char *phase(const Txn *t) {
        return t->committed ? "forward" : "run";
}

/* ---- writing and reporting ---- */

static void report_phase(Txn *t, TxnPhase phase, size_t i, int error, const Error *why, bool again) {
        t->ops->report(t->work, &(TxnReport){ .phase = phase,
                                              .step = t->steps[i],
                                              .error = error,
                                              .why = why ? why->text : NULL,
                                              .cause = why ? error_first_cause(why, error) : NULL,
                                              .again = again,
                                              .since = t->since,
                                              .until = t->until });
}

/* It is tried again until then. */
static void begin_tries(Txn *t, uint64_t until) {
        t->since = 0;
        t->until = until;
}

static void report_failure(Txn *t, TxnPhase phase, size_t i, int error, const Error *why, bool again) {
        t->since = t->since ?: now_boot();
        report_phase(t, phase, i, error, why, again);
}

static const Step *enter_step(Txn *t, size_t i) {
        t->at = i;
        if (t->ops->enter)
                t->ops->enter(t->work, t->steps[i], (unsigned) i + 1, (unsigned) t->n_steps);
        return t->steps[i];
}

/* Appends a record about step i; `why` may be NULL. */
static int record(Txn *t, TxnRecordType type, size_t i, int error, const Error *why, Error **reterr) {
        const TxnRecord fields = { .step = t->steps[i]->name, .why = why, .error = -error };

        if (error < 0)
                return txn_log_append_failure(t->log, type, &fields, reterr);
        return txn_log_append(t->log, type, &fields, reterr);
}

/* The error with which the transaction was stuck before, or NULL. Caller frees. */
static Error *last_words(const Txn *t) {
        return error_copy(txn_last_words_of(txn_log_records(t->log)));
}

static bool is_repeated(const Error *error, const Error *before) {
        return before && streq(error->text, before->text);
}

/* Writes the end, unless the like of it is there already; returns the state. `cause` (may be NULL) is why it did not
 * go on at first. */
static int write_end(Txn *t, TxnState state, const Error *why, const Error *cause, Error **reterr) {
        TxnRecord fields = { .state = txn_state_to_string(state), .why = why, .cause = cause };
        _cleanup_free_ Error *advice = NULL, *text = NULL;
        const TxnRecords *records = txn_log_records(t->log);
        bool again;
        int r;

        if (state == TXN_STUCK && t->ops->advice)
                advice = t->ops->advice(t->work);
        again = state == TXN_STUCK && txn_was_stuck(records, why, advice);
        fields.advice = advice;
        FAILPOINT(t->committed ? "forward" : "undo", "end", "before");
        r = txn_log_append_end(t->log, again, &fields, reterr);
        if (r < 0)
                return r;
        FAILPOINT(t->committed ? "forward" : "undo", "end", "after");

        if (advice)
                text = error_new("%s. %s", why ?: PLAIN("stuck"), advice);
        why = text ?: why;
        t->ops->report(
                t->work,
                &(TxnReport){ .phase = TXN_PHASE_END, .state = state, .why = why ? why->text : NULL, .again = again });
        return state;
}

static int conclude(Txn *t, TxnState state, Error **reterr) {
        return t->ops->conclude ? t->ops->conclude(t->work, state, reterr) : 0;
}

static void announce_end(Txn *t, TxnState state, const Error *why, bool complete) {
        if (t->ops->ending)
                t->ops->ending(t->work, state, why, complete);
}

static int end_for(Txn *t, TxnState state, const Error *why, const Error *cause, Error **reterr) {
        int r;

        r = conclude(t, state, reterr);
        if (r < 0)
                return r;

        announce_end(t, state, why, /* complete= */ false);
        return write_end(t, state, why, cause, reterr);
}

int txn_end(Txn *t, TxnState state, const Error *why, Error **reterr) {
        return end_for(t, state, why, NULL, reterr);
}

/* All is done, or undone; `why` (may be NULL) is why it went back. */
static int end_complete(Txn *t, TxnState state, const Error *why, Error **reterr) {
        _cleanup_free_ Error *missing = NULL, *text = NULL;
        int r;

        r = conclude(t, state, reterr);
        if (r < 0)
                return r;

        missing = t->ops->missing ? t->ops->missing(t->work) : NULL;
        if (missing) {
                text = why ? error_new("%s; %s", why, missing) : NULL;
                why = text ?: missing;
                state = TXN_FAILED;
        }

        announce_end(t, state, why, /* complete= */ true);
        return write_end(t, state, why, NULL, reterr);
}

/* Before something is tried again. -ESHUTDOWN: not by this worker, as its host shuts down and must not wait for it. */
static int wait_for_retry(Txn *t, Error **reterr) {
        if (t->ops->going_down && t->ops->going_down(t->work))
                return fail(reterr, -ESHUTDOWN, SHUTTING_DOWN);
        t->ops->pause(t->work, t->limits.pause_usec);
        return 0;
}

static TxnWayOut find_way_out(const Txn *t, const Error *why) {
        if (t->ops->give_up && t->ops->give_up(t->work))
                return TXN_TRY_AGAIN;
        if (!t->ops->way_out)
                return TXN_NO_WAY_OUT;
        return t->ops->way_out(t->work, why);
}

/* ---- forward ---- */

static int take_snapshot(Txn *t, size_t i, Error **reterr) {
        _cleanup_json_ json_t *digests = json_object();
        int r;

        r = t->ops->snapshot(t->work, t->steps[i], digests, reterr);
        if (r < 0)
                return r;
        return txn_log_append(t->log, TXN_RECORD_SNAPSHOT,
                              &(TxnRecord){ .step = t->steps[i]->name, .digests = digests }, reterr);
}

static int apply_step(Txn *t, size_t i, Error **reterr) {
        const Step *s = t->steps[i];
        int r;

        FAILPOINT(phase(t), s->name, "before-intent");
        r = t->progress[i] == STEP_BEGUN ? 0 : record(t, TXN_RECORD_INTENT, i, 0, NULL, reterr);
        if (r < 0)
                return r;
        t->progress[i] = STEP_BEGUN;
        FAILPOINT(phase(t), s->name, "after-intent");

        /* Not once more where the step is tried again: what is to be kept was there before the first try. */
        if (s->changes != 0 && !txn_is_recorded(txn_log_records(t->log), TXN_RECORD_SNAPSHOT, s->name, NULL)) {
                r = take_snapshot(t, i, reterr);
                if (r < 0)
                        return r;
        }
        r = s->apply ? s->apply(t->work, reterr) : 0;
        if (r < 0 || r == STEP_RESULT_SKIPPED)
                return r;
        FAILPOINT(phase(t), s->name, "applied");
        return s->prove ? s->prove(t->work, reterr) : 0;
}

/* One record says both that the point of no return was passed and that the transaction succeeds: no crash comes
 * between. */
static int finish_step(Txn *t, size_t i, Error **reterr) {
        const Step *s = t->steps[i];
        int r;

        if (s->point_of_no_return)
                FAILPOINT(phase(t), s->name, "before-commit");
        r = record(t, s->point_of_no_return ? TXN_RECORD_COMMIT : TXN_RECORD_DONE, i, 0, NULL, reterr);
        if (r < 0)
                return r;
        t->progress[i] = STEP_DONE;

        if (s->point_of_no_return) {
                FAILPOINT(phase(t), s->name, "after-commit");
                t->committed = true;
                t->ops->no_cancel(t->work);
        }

        report_phase(t, TXN_PHASE_DONE, i, 0, NULL, false);
        return 0;
}

static int record_skipped(Txn *t, size_t i, const Error *why, Error **reterr) {
        int r;

        r = record(t, TXN_RECORD_SKIPPED, i, 0, why, reterr);
        if (r < 0)
                return r;

        t->progress[i] = STEP_SKIPPED;
        report_phase(t, TXN_PHASE_SKIPPED, i, 0, why, false);
        return 0;
}

static int run_step(Txn *t, size_t i, Error **reterr) {
        const Step *s = enter_step(t, i);
        _cleanup_free_ Error *text = NULL;
        int r;

        r = t->ops->may_begin && !t->committed ? t->ops->may_begin(t->work, s, &text) : 1;
        if (r > 0) {
                report_phase(t, TXN_PHASE_INTENT, i, 0, NULL, t->progress[i] == STEP_BEGUN);
                r = s->check ? s->check(t->work, &text) : 1;
        }
        if (r < 0)
                return fail_with(reterr, r, text);
        if (r == 0)
                return record_skipped(t, i, text, reterr);

        r = apply_step(t, i, reterr);
        if (r < 0)
                return r;
        if (r == STEP_RESULT_SKIPPED) {
                _cleanup_free_ Error *why = TAKE_PTR(*reterr);

                return record_skipped(t, i, why ?: PLAIN("the job was canceled"), reterr);
        }

        return finish_step(t, i, reterr);
}

/* ---- back ---- */

int txn_record_back(Txn *t, Error **reterr) {
        int r;

        if (t->back)
                return 0;

        r = txn_log_append(t->log, TXN_RECORD_BACK, NULL, reterr);
        if (r < 0)
                return r;

        t->back = true;
        return 0;
}

static int undo_once(Txn *t, bool quiet, Error **reterr) {
        int r;

        if (!t->back) {
                r = t->ops->undo_commit(t->work, reterr);
                if (r < 0)
                        return r;
                FAILPOINT("undo", "commit", "applied");
                r = txn_record_back(t, reterr);
                if (r < 0)
                        return r;
        }
        r = t->ops->undo(t->work, reterr);
        if (r < 0)
                return r;
        FAILPOINT("undo", NULL, "applied");
        if (!quiet)
                report_phase(t, TXN_PHASE_UNDONE, t->at, 0, NULL, false);
        return 0;
}

static bool use_waiting_time(Txn *t) {
        return txn_is_decided(t) && t->ops->while_waiting && t->ops->while_waiting(t->work, now_boot() - t->since);
}

/* As often as it takes until the deadline. */
static int go_back(Txn *t, TxnState wanted, const Error *why, Error **reterr) {
        uint64_t deadline = now_boot() + t->limits.recover_usec;
        int r;

        t->ops->no_cancel(t->work);
        FAILPOINT("undo", NULL, "before-intent");
        r = t->undoing ? 0 : txn_log_append(t->log, TXN_RECORD_UNDO, NULL, reterr);
        if (r < 0)
                return r;
        FAILPOINT("undo", NULL, "after-intent");
        if (wanted == TXN_ROLLED_BACK)
                report_phase(t, TXN_PHASE_UNDO, t->at, 0, NULL, t->undoing);
        t->undoing = true;

        begin_tries(t, deadline);
        for (;;) {
                _cleanup_free_ Error *text = NULL, *failure = NULL;
                bool again;

                r = undo_once(t, wanted != TXN_ROLLED_BACK, &failure);
                if (r >= 0)
                        return end_complete(t, wanted, why, reterr);
                again = txn_is_recorded(txn_log_records(t->log), TXN_RECORD_UNDO_FAILED, t->steps[t->at]->name,
                                        CAUSE(failure, r));
                if (!again)
                        (void) (record(t, TXN_RECORD_UNDO_FAILED, t->at, r, CAUSE(failure, r), NULL) < 0);
                report_failure(t, TXN_PHASE_UNDO_FAILED, t->at, r, CAUSE(failure, r), again);
                if (r != -ESTALE && use_waiting_time(t))
                        continue;
                if (r != -ESTALE && now_boot() >= deadline && find_way_out(t, CAUSE(failure, r)) == TXN_TRY_AGAIN)
                        continue;
                if (r == -ESTALE || now_boot() >= deadline) {
                        text = error_new("%s; the rollback is incomplete: %s", why, CAUSE(failure, r));
                        return end_for(t, TXN_STUCK, text, why, reterr);
                }
                r = wait_for_retry(t, reterr);
                if (r < 0)
                        return r;
        }
}

static int step_failed(Txn *t, size_t i, int error, const Error *why, Error **reterr) {
        _cleanup_free_ Error *canceled = NULL, *text = NULL;
        int r;

        /* A step that cannot be undone keeps its own explanation, which says what remains, unless it has none. */
        bool is_explained = txn_is_abandoned(t, i) && !streq(CAUSE(why, error)->text, strerror(ECANCELED));

        if (error == -ECANCELED && t->ops->canceled && !is_explained)
                canceled = t->ops->canceled(t->work);
        why = canceled ?: why;
        text = error_new("%s" STEP_NAME_SEPARATOR "%s", t->steps[i]->name, CAUSE(why, error));

        r = record(t, TXN_RECORD_FAILED, i, error, text, reterr);
        if (r < 0)
                return r;
        report_phase(t, TXN_PHASE_FAILED, i, error, CAUSE(why, error), false);
        return go_back(t, txn_end_in(t, i), text, reterr);
}

/* ---- after the commit ---- */

/* Retries one step until the deadline. *reported (owned) is the last failure that was reported. */
static int insist(Txn *t, size_t i, uint64_t deadline, Error **reported, Error **reterr) {
        begin_tries(t, deadline);
        for (;;) {
                _cleanup_free_ Error *text = NULL, *why = NULL;
                int r = run_step(t, i, &why);

                if (r >= 0)
                        return 0;
                if (r == -ESTALE || r == -ESHUTDOWN)
                        return fail_with(reterr, r, r == -ESHUTDOWN ? PLAIN(SHUTTING_DOWN) : why);
                if (t->steps[i]->abandon) {
                        report_phase(t, TXN_PHASE_FAILED, i, r, CAUSE(why, r), false);
                        r = record(t, TXN_RECORD_FAILED, i, r, why, reterr);
                        return r < 0 ? r : txn_end(t, TXN_FAILED, why, reterr);
                }
                text = error_new("the job has passed its point of no return and must be completed, but the step \"%s\" "
                                 "keeps failing: %s",
                                 t->steps[i]->title, CAUSE(why, r));
                report_failure(t, TXN_PHASE_RETRY, i, r, CAUSE(why, r), is_repeated(text, *reported));
                free(*reported);
                *reported = TAKE_PTR(text);
                if (now_boot() >= deadline) {
                        TxnWayOut way = find_way_out(t, CAUSE(why, r));

                        if (way == TXN_TRY_AGAIN)
                                continue;
                        if (way == TXN_SKIP_STEP)
                                return record_skipped(t, i, PLAIN("it keeps failing"), reterr);
                        return txn_end(t, TXN_STUCK, *reported, reterr);
                }

                r = wait_for_retry(t, reterr);
                if (r < 0)
                        return r;
        }
}

static int go_forward(Txn *t, Error **reterr) {
        uint64_t deadline = now_boot() + t->limits.recover_usec;
        _cleanup_free_ Error *reported = last_words(t);

        t->ops->no_cancel(t->work);
        for (size_t i = txn_commit_of(t) + 1; i < t->n_steps; i++) {
                int r = t->progress[i] == STEP_DONE || t->progress[i] == STEP_SKIPPED
                                ? 0
                                : insist(t, i, deadline, &reported, reterr);

                if (r != 0)
                        return r;
        }

        return end_complete(t, TXN_SUCCEEDED, NULL, reterr);
}

/* ---- the two entries ---- */

/* The point of no return, where it was begun. Also asked while its undo goes on, as a boot may have started again what
 * that had not stopped yet. 1: it happened (a lost reply, a failed proof), and the way is forward. 0: back. Negative:
 * nobody knows yet. */
static int happened(Txn *t, Error **reterr) {
        uint64_t deadline = now_boot() + t->limits.recover_usec;
        _cleanup_free_ Error *reported = NULL;
        size_t i = txn_commit_of(t);

        if (t->reverted || t->back || t->progress[i] != STEP_BEGUN || !t->steps[i]->point_of_no_return)
                return 0;

        t->ops->no_cancel(t->work);
        (void) enter_step(t, i);
        reported = last_words(t);
        begin_tries(t, deadline);
        for (;;) {
                _cleanup_free_ Error *text = NULL, *why = NULL;
                int r = t->steps[i]->happened(t->work, &why);

                if (r >= 0)
                        return r;
                text = error_new("it is unknown whether the step \"%s\" took effect: %s", t->steps[i]->title,
                                 CAUSE(why, r));
                report_failure(t, TXN_PHASE_RETRY, i, r, CAUSE(why, r), is_repeated(text, reported));
                free(reported);
                reported = TAKE_PTR(text);
                if (now_boot() >= deadline)
                        return fail_with(reterr, r, reported);
                r = wait_for_retry(t, reterr);
                if (r < 0)
                        return r;
        }
}

/* Forward where the point of no return happened. 0: back is the way. `cause` is why it did not go on at first. */
static int go_forward_if_happened(Txn *t, const Error *cause, Error **reterr) {
        _cleanup_free_ Error *unknown = NULL;
        int r = happened(t, &unknown);

        if (r == -ESHUTDOWN)
                return fail_with(reterr, r, unknown);
        if (r < 0)
                return end_for(t, TXN_STUCK, unknown, cause, reterr);
        if (r == 0)
                return 0;
        r = finish_step(t, txn_commit_of(t), reterr);
        return r < 0 ? r : go_forward(t, reterr);
}

/* One record with a sentence. */
static int note_why(Txn *t, TxnRecordType type, const Error *why, Error **reterr) {
        return txn_log_append(t->log, type, &(TxnRecord){ .why = why }, reterr);
}

int txn_adopt(Txn *t, bool reverted, bool back, const Error *why, Error **reterr) {
        int r = t->adopted ? 0 : note_why(t, TXN_RECORD_ADOPTED, why, reterr);

        if (r >= 0 && reverted && !t->reverted)
                r = note_why(t, TXN_RECORD_REVERT, why, reterr);
        if (r >= 0 && back)
                r = txn_record_back(t, reterr);
        if (r < 0)
                return r;
        txn_adopt_progress(t);
        t->reverted = t->reverted || reverted;
        return 0;
}

int txn_run(Txn *t, Error **reterr) {
        if (txn_log_records(t->log)->n_items > 0)
                return fail(reterr, -EEXIST, "this transaction was already started, and can only be recovered");

        for (size_t i = 0; i < t->n_steps; i++) {
                _cleanup_free_ Error *why = NULL;
                int r, error;

                if (t->committed)
                        return go_forward(t, reterr);
                r = error = run_step(t, i, &why);
                if (r == -ESTALE)
                        return fail_with(reterr, r, why);
                if (r < 0) {
                        r = go_forward_if_happened(t, CAUSE(why, r), reterr);
                        return r != 0 ? r : step_failed(t, i, error, why, reterr);
                }
        }

        return txn_end(t, TXN_SUCCEEDED, NULL, reterr);
}

/* The worker died in a step that is not tried again; it may have failed by itself before. */
static int end_abandoned(Txn *t, const Error *cause, Error **reterr) {
        const Step *s = t->steps[t->at];
        _cleanup_free_ Error *text = error_new("%s" STEP_NAME_SEPARATOR "it was interrupted, because its worker %s",
                                               s->name, t->death ?: "or its host went down");
        const Error *why = txn_is_recorded(txn_log_records(t->log), TXN_RECORD_FAILED, s->name, NULL) ? cause : text;
        int r = s->abandon(t->work, reterr);

        return r < 0 ? r : t->committed ? txn_end(t, TXN_FAILED, why, reterr) : go_back(t, TXN_FAILED, why, reterr);
}

void txn_explain_death(Txn *t, const char *how) {
        t->death = how;
}

int txn_recover(Txn *t, Error **reterr) {
        TxnState state = txn_state_of(txn_log_records(t->log));
        const Error *reason = txn_cause_of(txn_log_records(t->log));
        _cleanup_free_ Error *why =
                reason ? error_copy(reason)
                       : error_new("the worker %s", t->death ?: "exited before the job was complete");
        int r;

        if (txn_state_is_final(state))
                return state;
        FAILPOINT("recover", NULL, "begin");
        FAILPOINT_RECOVERING();
        if (state == TXN_EMPTY)
                return txn_end(t, TXN_REFUSED, why, reterr);
        (void) enter_step(t, t->at);
        if (txn_is_abandoned(t, t->at))
                return end_abandoned(t, why, reterr);
        if (txn_is_complete(t))
                return end_complete(t, TXN_SUCCEEDED, NULL, reterr);
        if (t->committed)
                return go_forward(t, reterr);

        r = go_forward_if_happened(t, why, reterr);
        return r != 0 ? r : go_back(t, txn_end_in(t, t->at), why, reterr);
}

int txn_begin_revert_check(Txn *t, Error **reterr) {
        if (!t->committed)
                return fail(reterr, -EINVAL, "there is nothing to roll back");
        return txn_log_append(t->log, TXN_RECORD_PROBE, NULL, reterr);
}

int txn_revert(Txn *t, const Error *why, Error **reterr) {
        int r;

        if (!t->committed)
                return fail(reterr, -EINVAL, "only a transaction that has succeeded can be rolled back");
        r = note_why(t, TXN_RECORD_REVERT, why, reterr);
        if (r < 0)
                return r;
        t->committed = false;
        t->reverted = true;
        return go_back(t, TXN_ROLLED_BACK, why, reterr);
}

int txn_refuse_revert(Txn *t, const Error *why, Error **reterr) {
        return note_why(t, TXN_RECORD_REVERT_REFUSED, why, reterr);
}
