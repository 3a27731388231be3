/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "overtaken.h"

#include <systemd/sd-id128.h>

#include "basic/advice.h"
#include "engine/history/exchange.h"
#include "engine/history/sides.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/steps.h"
#include "whether-to-recover.h"

static const char *present_boot(char ret[static SD_ID128_STRING_MAX]) {
        sd_id128_t id;

        return sd_id128_get_boot(&id) < 0 ? "unknown" : sd_id128_to_string(id, ret);
}

static bool is_current_in_this_boot(const Work *w) {
        char boot[SD_ID128_STRING_MAX];

        return streq(NOTES(w, engine_notes).current_boot, present_boot(boot));
}

int overtaken_note_boot(Work *w, Error **reterr) {
        char boot[SD_ID128_STRING_MAX];

        if (is_current_in_this_boot(w))
                return 0;
        return NOTE(w, engine_notes, current_boot, present_boot(boot), reterr);
}

/* ---- the end ---- */

int overtaken_end_succeeded(Work *w, const Error *text, Error **reterr) {
        _cleanup_free_ Error *missing = w->plan->missing_after_takeover ? w->plan->missing_after_takeover(w) : NULL;

        return txn_end(w->transaction, missing ? TXN_FAILED : TXN_SUCCEEDED, missing ?: text, reterr);
}

static int end_failed_elsewhere(Work *w, const char *by, Error **reterr) {
        _cleanup_free_ Error *missing = w->plan->missing ? w->plan->missing(w) : NULL;
        _cleanup_free_ Error *text = error_new("%s took the job over, and it failed%s%s", by, missing ? ": " : "",
                                               missing, advise_on(by, "For details, run", "dhetcd show %s", w->job));

        return txn_end(w->transaction, TXN_FAILED, text, reterr);
}

int overtaken_end_followed(Work *w, const char *by, bool back, bool failed, Error **reterr) {
        TakeoverNote note = { .by = by, .outcome = back ? "rolled-back" : "succeeded" };
        _cleanup_free_ Error *text = error_new("%s took the job over and ended it: %s", by, note.outcome);
        int r;

        if (failed)
                note.outcome = "failed";
        work_event(w, EVENT_TXN_FOLLOWED, LOG_WARNING, NULL,
                   "Host %s took job %s over and ended it as %s; this host's files now match that outcome.", by, w->job,
                   note.outcome);
        r = NOTE(w, job_notes, takeover, &note, reterr);
        if (r < 0)
                return r;

        if (back) {
                r = txn_record_back(w->transaction, reterr);
                if (r < 0)
                        return r;
        }

        if (failed)
                return end_failed_elsewhere(w, by, reterr);
        if (back)
                return txn_end(w->transaction, TXN_ROLLED_BACK, text, reterr);
        return overtaken_end_succeeded(w, text, reterr);
}

static int end_displaced(Work *w, const HistoryEntry *by, Error **reterr) {
        _cleanup_free_ Error *text = error_new("job %s (%s) of %s has ended it; there is nothing left to recover",
                                               by->job, SHORT(by->kind), by->host ?: "another host");
        int r;

        r = NOTE(w, job_notes, ended_by, by->job, reterr);
        if (r < 0)
                return r;

        return txn_end(w->transaction, TXN_FAILED, text, reterr);
}

static int end_taken_over(Work *w, const History *history, const HistoryEntry *own, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                host_set_promoted(h, !own->back);

        if (own->back && own->number == history->n && w->plan->undo_late) {
                int r = w->plan->undo_late(w, reterr);

                if (r < 0)
                        return r;
        }
        return overtaken_end_followed(w, own->host, own->back, streq(own->outcome, "failed"), reterr);
}

static int end_passed(Work *w, const HistoryEntry *last, const HistoryEntry *own, Error **reterr) {
        _cleanup_free_ Error *text =
                error_new("it is not continued, because job %s (%s) has changed the cluster since", last->job,
                          SHORT(last->kind), advise("For details, run", "dhetcd history"));

        if (streq(own->outcome, "failed"))
                return txn_end(w->transaction, TXN_FAILED, text, reterr);
        if (own->back || txn_is_back(w->transaction))
                return txn_end(w->transaction, TXN_ROLLED_BACK, text, reterr);
        if (own->id && !own->open)
                return overtaken_end_succeeded(w, NULL, reterr);
        return txn_end(w->transaction, TXN_FAILED, text, reterr);
}

/* Returns 0 if the history has not gone on without the job. */
static int end_by_history(Work *w, const Recovery *how, Error **reterr) {
        _cleanup_(history_status_done) HistoryStatus status = {};
        _cleanup_(history_entry_done) HistoryEntry own = {};
        _cleanup_(history_done) History history = {};
        const char *base = w->roster.entry;
        Fate fate;
        int r;

        history_read_own(&history, &status);

        r = history_find_job(&history, w->job, base && history_has(&history, base) ? entry_number(base) : 0, &own);
        if (r < 0)
                return r;

        fate = choose_fate(w->job, work_this_host(w)->address, base, &own, &history.last);
        if (fate == FATE_CURRENT || (fate == FATE_PASSED && how->checks_revert))
                return 0;
        if (status.state.behind > 0 && streq(status.state.stale_lock, w->job))
                return fail(reterr, -EAGAIN,
                            "the job has ended on the other hosts, and this host has not caught up yet (%s)",
                            status.state.failure ?: "it is still trying",
                            advise("For details, run", "journalctl -u " HISTORY_UNIT));

        if (fate == FATE_DISPLACED)
                return end_displaced(w, &own, reterr);
        if (fate == FATE_TAKEN_OVER)
                return end_taken_over(w, &history, &own, reterr);
        return end_passed(w, &history.last, &own, reterr);
}

/* ---- a job that could make a second cluster ---- */

static int check_no_other_cluster(Work *w, Exchange *x, const Recovery *how, Error **reterr) {
        FOREACH_PEER (p, x)
                if (!how->by_operator && peers_are_rivals(x->peers, p))
                        return fail(reterr, -EAGAIN, "%s has gone on as another cluster in the meantime", p->address,
                                    advise("To compare the two sides, run", "dhetcd doctor"));

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const Peer *p = exchange_find(x, h->address);

                if (p && !peer_answers(p))
                        return fail(reterr, -EAGAIN,
                                    "%s does not answer, and may have ended this job while this host was off, so going "
                                    "on could make a second cluster",
                                    h->address, advise_text("Bring it back"),
                                    advise("If it is permanently lost", "dhetcd recover --without=%s %s", h->address,
                                           w->job));
        }
        return 0;
}

int overtaken_check(Work *w, const Recovery *how, bool ask, Error **reterr) {
        _cleanup_(exchange_freep) Exchange *x = NULL;
        _cleanup_strv_ char **addresses = NULL;
        bool booted = NOTES(w, engine_notes).current_boot && !is_current_in_this_boot(w);
        int r;

        /* Before its locks and after its unlocking, a job changes nothing that the history is about. */
        if (!w->roster.entry && !others_were_asked(w) && !NOTES(w, job_notes).takeover)
                return 0;
        if (!how->checks_revert && !txn_is_reverted(w->transaction) && work_was_begun(w, &step_unlock, 0) &&
            !txn_is_open(w->transaction, &step_unlock))
                return 0;

        if (ask || !is_current_in_this_boot(w)) {
                FOREACH_HOST (h, w, HOSTS_ALL)
                        if (booted || !host_is_lost(h))
                                strv_append(&addresses, h->address);
                r = exchange_for_job(w, addresses, /* all= */ false, &x, reterr);
                if (r < 0)
                        return r;
        }

        r = end_by_history(w, how, reterr);
        if (r != 0)
                return r;

        if (!w->request->kind->leaves_out)
                return 0;
        if (booted) {
                r = check_no_other_cluster(w, x, how, reterr);
                if (r < 0)
                        return r;
        }
        return overtaken_note_boot(w, reterr);
}
