/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The job's own host, back after another one took the job over, or was about to: it asks the others before it touches
 * anything, its own files included. Every host that knows the job heeds the new one before that decides, so one of
 * those that says nothing of it is proof enough. */

#include "takeover-follow.h"

#include "basic/advice.h"
#include "converge.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/steps.h"
#include "overtaken.h"
#include "takeover.h"
#include "undo-job.h"

typedef struct Takeover {
        char *by;      /* the host that works on the job now, or has ended it; NULL: nobody took it over */
        char *outcome; /* NULL: it has not ended there yet */
} Takeover;

static void followed_takeover_done(Takeover *t) {
        free(t->by);
        free(t->outcome);
        *t = (Takeover){};
}

static void store_string(char **where, const char *text) {
        free(*where);
        *where = xstrdup(text);
}

/* Who has locked that host for this job, or NULL. */
static const char *coordinator_of(const Work *w, const RecallAnswer *records) {
        return streq(records->lock.job, w->job) ? records->lock.coordinator : NULL;
}

/* -EAGAIN where no host that knows the job answers. */
static int ask_others(Work *w, Takeover *t, Error **reterr) {
        const char *own = work_this_host(w)->address;
        _cleanup_free_ Error *silent = NULL;
        bool known = false;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(recall_answer_done) RecallAnswer records = {};
                _cleanup_free_ Error *why = NULL;
                const char *outcome, *by;
                int r;

                if (h->this_host)
                        continue;
                r = host_recall(h->client, w->job, CALL_TIMEOUT, &records, &why);
                if (r < 0) {
                        (void) fail_with(&silent, r, why);
                        continue;
                }
                by = coordinator_of(w, &records); /* who has it locked goes on with it, however it had ended */
                outcome = by ? NULL : records.outcome;
                by = by ?: records.by;
                if (by && !streq(by, own)) {
                        store_string(&t->by, by);
                        if (outcome) {
                                store_string(&t->outcome, outcome);
                                return 0;
                        }
                }
                known = known || records.known;
        }
        if (!t->by && silent && !known)
                return fail(reterr, -EAGAIN,
                            "no other host of the job answers, so it is unknown whether one has taken the job over: %s",
                            silent);
        return 0;
}

int takeover_was_lost(Work *w) {
        _cleanup_(followed_takeover_done) Takeover t = {};

        return ask_others(w, &t, NULL) >= 0 && t.by;
}

/* The other host has left no entry in the history. Brings this host to its side, and ends the job. */
static int end_here(Work *w, const Takeover *t, Error **reterr) {
        bool succeeded = streq(t->outcome, "succeeded");
        int r;

        FOREACH_HOST (h, w, HOSTS_NEW)
                host_set_promoted(h, succeeded);
        if (!succeeded && w->plan->undo_late) {
                r = w->plan->undo_late(w, reterr);
                if (r < 0)
                        return r;
        }

        r = host_converge(w, work_this_host(w), succeeded, reterr);
        if (r < 0)
                return r;

        return overtaken_end_followed(w, t->by, /* back= */ !succeeded, /* failed= */ false, reterr);
}

static int follow_once(Work *w, const Recovery *how, Error **reterr) {
        _cleanup_(followed_takeover_done) Takeover t = {};
        int r = 0, overtaken;

        /* The history is asked second, so that it is no older than the hosts' word of an outcome. */
        if (others_were_asked(w) && !w->taken_over_from)
                r = ask_others(w, &t, reterr);
        overtaken = overtaken_check(w, how, /* ask= */ how->retry || t.by, reterr);
        if (overtaken != 0)
                return overtaken;
        if (r < 0 || !t.by)
                return r;

        if (!t.outcome)
                return fail(reterr, -EAGAIN, "%s took the job over and is still working on it", t.by,
                            advise_on(t.by, "For details, run", "dhetcd show %s", w->job));
        if (!streq(t.outcome, "succeeded") && !streq(t.outcome, "rolled-back"))
                return fail(reterr, -EBADMSG, "%s ended the job, but its outcome is unknown", t.by,
                            advise_on(t.by, "For details, run", "dhetcd show %s", w->job));
        return end_here(w, &t, reterr);
}

int takeover_follow(Work *w, const Recovery *how, Error **reterr) {
        uint64_t deadline = now_boot() + how->limits.recover_usec;

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r = follow_once(w, how, &why);

                if (r >= 0)
                        return r;
                if (now_boot() >= deadline)
                        return txn_end(w->transaction, TXN_STUCK, CAUSE(why, r), reterr);
                work_waits(w, deadline, CAUSE(why, r));
                r = work_sleep(w, how->limits.pause_usec);
                if (r < 0)
                        return r;
        }
}
