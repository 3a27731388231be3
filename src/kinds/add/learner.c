/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "learner.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"

#define RECEIVE_TIMEOUT (5 * USEC_PER_SEC)
#define RECEIVE_INTERVAL (10 * USEC_PER_MSEC) /* a learner that is in sync needs one round trip and one fsync */

/* Returns the invocation of dh-etcd in a host's newest facts; "" where it is not active. */
static const char *invocation_of(const Host *h) {
        return streq(h->facts.unit.active_state, "active") ? h->facts.unit.invocation_id ?: "" : "";
}

/* Whether the learner applies an entry that the leader writes now: near the leader's index is also one that was cut off
 * a moment ago. 1 yes, 0 no (*reterr says why), negative as learner_in_sync(). */
static int receives_entries(Work *w, Error **reterr) {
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

int learner_in_sync(Work *w, Error **reterr) {
        int r;

        /* This also checks the member ID that answers. */
        r = cluster_caught_up(w, work_node(w), w->config->sync_margin, NULL, NULL, reterr);
        if (r <= 0)
                return r;

        return receives_entries(w, reterr);
}

/* The host's facts are from before this call, so one question shows a restart since. */
int learner_is_steady(Work *w, Error **reterr) {
        Host *new = work_node(w);
        _cleanup_free_ char *before = xstrdup(invocation_of(new));
        int r;

        r = learner_in_sync(w, reterr);
        if (r <= 0)
                return r;

        r = describe_host(w, new, reterr);
        if (r < 0)
                return r;

        if (*before == '\0' || !streq(before, invocation_of(new))) {
                (void) fail(reterr, -EAGAIN, "%s: %s was restarted or is not active", new->address, DH_ETCD_UNIT);
                return 0;
        }
        return 1;
}
