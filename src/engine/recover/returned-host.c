/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Hosts that return before the job that went on without them has ended. */

#include "converge.h"
#include "engine/cluster/cluster.h"
#include "engine/history/exchange.h"
#include "engine/hosts.h"
#include "inspect/view.h"
#include "lost-host.h"

/* Returns whether the host takes part from here on. A lost one is asked only once its etcd is healthy: no long wait. */
static bool finish_if_back(Work *w, Host *h) {
        int r;

        if (host_leaves(h) ||
            (host_is_lost(h) && (!h->client_url || cluster_caught_up(w, h, VOTER_LAG_MAX, NULL, NULL, NULL) <= 0)))
                return !host_is_lost(h);

        r = host_converge_forward(w, h, NULL);
        if (r < 0)
                return false;
        if (r == 0)
                return !host_is_lost(h);

        /* Where "unlock" is tried again, the transaction has taken its snapshots already. */
        return snapshot_host(w, h, NULL) >= 0;
}

static bool has_closing_entry(const Work *w) {
        _cleanup_(history_done) History h = {};

        return history_load(HISTORY_PATH, &h, NULL) >= 0 && streq(h.last.job, w->job) && !h.last.open;
}

int lost_host_catch_up(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                int r;

                if (!lost_host_is_listed(w, h))
                        continue;

                /* The job's last entry was written before a crash, so the host finishes the job by itself. */
                if (!host_is_lost(h) && has_closing_entry(w)) {
                        r = exchange_for_job(w, (char *const[]){ h->address, NULL }, /* all= */ false, NULL, reterr);
                        if (r < 0)
                                return r;
                }

                host_set_lost(h, !finish_if_back(w, h));
                r = lost_host_set_listed(w, h, host_is_lost(h), reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}
