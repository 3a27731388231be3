/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "learner.h"

#include <inttypes.h>

#include "basic/error.h"
#include "jobs/cluster/cluster.h"

#define RECEIVE_TIMEOUT (5 * USEC_PER_SEC)
#define RECEIVE_INTERVAL (10 * USEC_PER_MSEC) /* a learner that is in sync needs one round trip and one fsync */

/* The invocation of dh-etcd on the new node; *ret is "" where it is not active. Caller frees. */
static int invocation(Work *w, char **ret, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_describe(work_node(w)->client, CALL_TIMEOUT, &facts, reterr);
        if (r < 0)
                return r;
        *ret = strdup(streq(facts.unit.active_state, "active") ? facts.unit.invocation_id ?: "" : "");
        return *ret ? 0 : -ENOMEM;
}

/* Whether the learner applies an entry that the leader writes now: near the leader's index is also one that was cut off
 * a moment ago. 1 yes, 0 no (*reterr says why), negative as learner_in_sync(). */
static int receives_entries(Work *w, char **reterr) {
        Host *new = work_node(w);
        uint64_t deadline, mark;
        int r;

        r = cluster_mark(w, &mark, reterr);
        if (r < 0) /* a password that is wrong now does not become right by waiting */
                return r == -ECANCELED || r == -EACCES ? r : 0;
        for (deadline = now_boot() + RECEIVE_TIMEOUT;;) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};

                r = etcd_status(w->etcd, new->client_url, ETCD_TIMEOUT, &s, reterr);
                if (r < 0)
                        return r == -ECANCELED ? r : 0;
                if (s.raft_applied_index >= mark)
                        return 1;
                if (now_boot() >= deadline) {
                        (void) fail(
                                reterr, -EAGAIN,
                                "%s has applied %" PRIu64 " of the %" PRIu64 " entries that the leader had %u s ago",
                                new->address, s.raft_applied_index, mark, (unsigned) (RECEIVE_TIMEOUT / USEC_PER_SEC));
                        return 0;
                }
                r = work_sleep(w, RECEIVE_INTERVAL);
                if (r < 0)
                        return r;
        }
}

int learner_in_sync(Work *w, char **reterr) {
        _cleanup_free_ char *before = NULL, *after = NULL;
        Host *new = work_node(w);
        int r;

        r = invocation(w, &before, reterr);
        if (r < 0)
                return r;
        r = cluster_caught_up(w, new, w->config->sync_margin, NULL, NULL, reterr); /* and is that member still */
        if (r > 0)
                r = receives_entries(w, reterr);
        if (r <= 0)
                return r;
        r = invocation(w, &after, reterr);
        if (r < 0)
                return r;

        if (*before == '\0' || !streq(before, after)) {
                (void) fail(reterr, -EAGAIN, "%s: %s was restarted or is not active", new->address, DH_ETCD_UNIT);
                return 0;
        }
        return 1;
}
