/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "former-timers.h"

#include "inspect/unattended.h"

void former_timers_add_task(Work *w, Tasks *left) {
        const Host *member = NULL;
        TimerCensus census = {};
        const char *timers;

        if (txn_is_back(w->transaction) || (!w->request->kind->removes && !w->request->kind->leaves_out))
                return;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (h->reach == REACH_SILENT || host_examine(h->client, CALL_TIMEOUT, &facts, NULL) < 0)
                        continue;

                timer_census_add(&census, &facts, host_leaves(h));
                if (host_votes(h) && !host_leaves(h) && (!member || h->this_host))
                        member = h;
        }

        timers = timer_census_lost(&census);
        if (!timers || !member)
                return;

        tasks_add_on(left, member->address, "timers",
                     xstrdup("Enable the timers that have left the cluster with a member. Choose a host that reaches "
                             "the others by ssh, and can send notifications"),
                     format("systemctl enable --now %s", timers));
}
