/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "way-out.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "engine/notes.h"
#include "engine/work.h"
#include "lost-host.h"

#define STUCK_BUDGETS 12U /* an hour by default */

/* This query needs no login. A restored member has another ID than the roster has. */
static bool has_leader(Work *w, const Host *h) {
        _cleanup_free_ char *endpoint = h->client_url ? xstrndup(h->client_url, strcspn(h->client_url, "#")) : NULL;

        return endpoint && w->etcd && etcd_has_leader(w->etcd, endpoint, LIVENESS_TIMEOUT, NULL) > 0;
}

static bool lacks_quorum(Work *w) {
        size_t voters = 0, serving = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (h->number == 0 || host_leaves(h) || (h->joins > 0 && txn_is_undoing(w->transaction)))
                        continue;

                voters++;
                serving += has_leader(w, h);
        }

        return voters > 0 && serving <= voters / 2;
}

/* A host that answers and cannot be rolled back is tried again by the timer: it could not do that by itself either. */
static Host *find_obstacle(Work *w) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                if (h->this_host || h->given_up)
                        continue;
                if (h->reach == REACH_SILENT || (h->failed && !txn_is_back(w->transaction)))
                        return h;
        }

        return NULL;
}

/* The first failure is the cause of the later ones. */
static int note_given_up(Work *w, const Host *h, const Error *why) {
        _cleanup_free_ Error *text = NULL;

        if (NOTES(w, engine_notes).given_up)
                return 0;

        if (h)
                text = error_new("the job has ended without %s: %s", h->address, why, advise_doctor());
        else
                text = error_new("the job has ended without its step %s: %s", w->step->name, why, advise_doctor());

        return NOTE_ERROR(w, engine_notes, given_up, text, NULL);
}

static bool has_waited_enough(const Work *w) {
        uint64_t since = txn_stuck_since(w->transaction);

        return w->plan->gives_up_at_once ||
               (since > 0 && now_real() >= since + STUCK_BUDGETS * w->config->recover_budget_usec);
}

TxnWayOut way_out_find(Work *w, const Error *why) {
        bool skips = !txn_is_undoing(w->transaction) && w->step->dispensable; /* "dhetcd rollback" has no step. */
        Host *h;

        if (!has_waited_enough(w))
                return TXN_NO_WAY_OUT;
        if (w->plan->examination && !work_this_host(w)) /* its roster cannot be read */
                return TXN_NO_WAY_OUT;

        /* Where this host fails in a step that cannot be skipped, giving others up would not end the job. */
        h = find_obstacle(w);
        if (!skips && (!h || (work_this_host(w)->failed && !txn_is_back(w->transaction))))
                return TXN_NO_WAY_OUT;

        if (lacks_quorum(w) || note_given_up(w, h, why) < 0)
                return TXN_NO_WAY_OUT;
        if (!h)
                return TXN_SKIP_STEP;

        if (lost_host_set_listed(w, h, true, NULL) < 0)
                return TXN_NO_WAY_OUT;

        host_set_lost(h, true);
        h->given_up = true;
        work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h, "The job continues without %s, on which it keeps failing",
                   h->address);
        return TXN_TRY_AGAIN;
}
