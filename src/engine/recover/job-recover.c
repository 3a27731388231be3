/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A recovery asks three questions, in this order. The models in tests/model check the answers.
 *
 * 1. What does the log say? See choose_course().
 *
 * 2. Whose job is it?
 *      nobody's, since the history has gone on        it ends without acting (overtaken.c)
 *      this host's, and no other has taken it over    this worker goes on
 *      this host's, and another has taken it over     this host follows that one's outcome (takeover.c)
 *      another host's, which is off                   every host is fenced, then this worker goes on (takeover.c)
 *
 * 3. Has the point of no return happened? Then the job goes forward, and else back. The step that is that point
 *    answers, by its function `happened`: by etcd's member list, the job's log, or an entry of the history.
 *    A plan without such a step always goes back.
 *
 * A host that misses the end catches up by itself: see history/catch-up.h. */

#include "job-recover.h"

#include <assert.h>

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/window.h"
#include "later-job.h"
#include "lost-host.h"
#include "revert.h"
#include "systemd/host-state.h"
#include "systemd/unit-failure.h"
#include "takeover.h"
#include "whether-to-recover.h"

/* The engine returns a state or an error. */
static int take_state(int result, TxnState *ret) {
        if (result < 0)
                return result;

        *ret = (TxnState) result;
        return 0;
}

static bool locks_other_hosts(const Work *w) {
        for (size_t i = 0; i < w->steps.n; i++)
                if (w->steps.steps[i]->locks_all)
                        return true;
        return false;
}

/* ---- what the dead worker knew ---- */

static int load_roster(Work *w, Error **reterr) {
        int r;

        if (w->roster.n_hosts > 0)
                return 0;

        r = work_load_plan(w, reterr);
        if (r < 0)
                return r;
        return work_set_coordinator(w, reterr);
}

static int recall_hosts(Work *w, const char *without, Error **reterr) {
        if (others_were_asked(w) || NOTES(w, job_notes).takeover)
                return lost_host_recall(w, without, reterr);

        if (locks_other_hosts(w))
                FOREACH_HOST (h, w, HOSTS_ALL)
                        h->hold = HOLD_NONE;
        return 0;
}

static int recall(Work *w, bool needs_etcd, const char *without, Error **reterr) {
        int r;

        r = load_roster(w, reterr);
        if (r < 0)
                return r;
        r = recall_hosts(w, without, reterr);
        if (r < 0)
                return r;
        if (w->plan->recall)
                w->plan->recall(w);

        /* A host that is being rolled back may have no root client any more, and needs none. */
        r = work_open_etcd(w, reterr);
        if (txn_is_back(w->transaction) || !needs_etcd || w->plan->decides_without_etcd)
                return 0;
        return r;
}

/* ---- recovering ---- */

static void announce(Work *w, TxnState state) {
        const char *result = getenv("SERVICE_RESULT"), *status = getenv("EXIT_STATUS"); /* as ExecStopPost= */
        _cleanup_free_ char *what = job_phrase(w->request->kind->noun, w->request->nodes),
                            *how = result ? format(": its worker ended with \"%s\" (%s)", result, status ?: "?") : NULL;

        work_event(w, EVENT_TXN_RECOVERING, state == TXN_STUCK ? LOG_INFO : LOG_WARNING, NULL, "Recovering the %s %s%s",
                   state == TXN_STUCK ? "stuck" : "interrupted", what, how ?: "");
}

/* Answers whose job it is. Returns 0 if this worker goes on; else as the engine. */
static int claim_job(Work *w, const Recovery *how, Course course, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = recall(w, /* needs_etcd= */ course == COURSE_TRANSACTION, how->without, &why);
        if (r == -ENOENT && w->roster.n_hosts == 0) /* without a plan nothing was begun but the preflight */
                return 0;
        if (r == -EINVAL && how->without)
                return txn_end(w->transaction, TXN_STUCK, why, reterr);
        if (r < 0)
                return takeover_not_possible(w, r, CAUSE(why, r), reterr);

        Recovery claim = *how;

        claim.checks_revert = course == COURSE_REVERT_CHECK;
        return takeover_prepare(w, &claim, reterr);
}

/* Uses the variables that systemd passes to ExecStopPost=. */
static int note_crash(Work *w, Error **reterr) {
        _cleanup_free_ char *crash = worker_crash_text(getenv("SERVICE_RESULT"), getenv("EXIT_STATUS"));

        return crash ? NOTE(w, job_notes, crash, crash, reterr) : 0;
}

static const char *describe_death(Work *w, const TxnRecords *records) {
        if (NOTES(w, job_notes).crash)
                return NOTES(w, job_notes).crash;
        if (!w->taken_over_from && txn_began_in_other_boot(records))
                return "was ended by a reboot or a power failure";
        if (streq(getenv("EXIT_STATUS"), "KILL"))
                return "was killed by signal 9, perhaps for lack of memory";
        return NULL;
}

/* A job that had already failed by itself is not repeated. The result "timeout" means that somebody has stopped the
 * worker's unit, and that systemd had to kill the worker. */
static void note_interruption(Work *w, const TxnRecords *records) {
        bool by_host = txn_began_in_other_boot(records) || host_goes_down();

        if (!by_host && (!describe_death(w, records) || streq(getenv("SERVICE_RESULT"), "timeout")))
                return;
        if (txn_find_newest(records, TXN_RECORD_FAILED) && !NOTES(w, job_notes).interrupted)
                return;

        /* An empty log is recovered only at once, by ExecStopPost=. After a boot, such a job simply starts. */
        window_note_interruption(w, by_host ? INTERRUPTED_HOST : INTERRUPTED_WORKER,
                                 records->n_items > 0 ? (uint64_t) records->items[records->n_items - 1].time
                                                      : now_real());
}

int job_recover(Work *w, const Recovery *how, TxnState *ret, Error **reterr) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        Course course;
        int r;

        assert(w->transaction);
        w->stop_fd = -1;
        w->lookup.hooks->heed_takeover(w, true);

        r = txn_log_read(w->dir, &records, NULL, reterr);
        if (r < 0)
                return r;

        course = choose_course(records, how->retry);
        if (course == COURSE_NOTHING)
                return take_state(txn_state_of(records), ret);
        if (course == COURSE_TRANSACTION)
                announce(w, txn_state_of(records));

        r = note_crash(w, reterr);
        if (r < 0)
                return r;

        note_interruption(w, records);

        r = claim_job(w, how, course, reterr);
        if (r != 0)
                return take_state(r, ret);

        if (course == COURSE_REVERT_CHECK)
                return take_state(work_recover_revert_check(w, &how->limits, reterr), ret);

        w->lookup.hooks->heed_takeover(w, w->taken_over_from);
        w->lookup.hooks->heed_interruption(w, records);
        txn_explain_death(w->transaction, describe_death(w, records));
        return take_state(txn_recover(w->transaction, reterr), ret);
}

int job_accept_takeover(Work *w, const Recovery *how, bool fenced, TxnState *ret, Error **reterr) {
        int r;

        if (w->roster.n_hosts == 0)
                return 0;
        if (!fenced && (!locks_other_hosts(w) || w->taken_over_from || takeover_was_lost(w) <= 0))
                return 0;

        work_no_cancel(w);
        r = job_recover(w, &(Recovery){ .limits = how->limits, .retry = true }, ret, reterr);
        if (r < 0)
                return r;

        return 1;
}

/* ---- rolling back what has succeeded ---- */

static int refuse_revert(Work *w, const Recovery *how, bool has_locked, const Error *why, TxnState *ret,
                         Error **reterr) {
        int r;

        work_event(w, EVENT_TXN_REVERT_REFUSED, LOG_ERR, NULL,
                   "Job %s cannot be rolled back, and nothing was changed: %s", w->job, why);
        if (has_locked)
                r = work_end_revert_check(w, &how->limits, why, reterr);
        else
                r = txn_refuse_revert(w->transaction, why, reterr);
        return take_state(r == 0 ? TXN_REFUSED : r, ret);
}

int job_revert(Work *w, const Recovery *how, TxnState *ret, Error **reterr) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = txn_log_read(w->dir, &records, NULL, reterr);
        if (r < 0)
                return r;
        if (txn_state_of(records) != TXN_SUCCEEDED && txn_state_of(records) != TXN_FAILED)
                return job_recover(w, &(Recovery){ .limits = how->limits, .retry = true }, ret, reterr);

        if (txn_is_back(w->transaction))
                /* dhetcdd has restarted before it saw the end */
                return take_state(txn_state_of(records), ret);

        r = later_job_refuse(w, &why); /* first, since the job's hosts may no longer exist */
        if (r < 0)
                return refuse_revert(w, how, /* has_locked= */ false, CAUSE(why, r), ret, reterr);

        r = recall(w, /* needs_etcd= */ true, NULL, &why);
        if (r < 0)
                return refuse_revert(w, how, /* has_locked= */ false, CAUSE(why, r), ret, reterr);
        r = work_check_revert(w, w->request->force, &why);
        if (r < 0)
                return refuse_revert(w, how, /* has_locked= */ true, CAUSE(why, r), ret, reterr);

        return take_state(txn_revert(w->transaction, PLAIN("rolled back after it had succeeded"), reterr), ret);
}
