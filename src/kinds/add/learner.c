/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "learner.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/retry.h"

#define RECEIVE_TIMEOUT (5 * USEC_PER_SEC)
#define RECEIVE_INTERVAL (10 * USEC_PER_MSEC) /* a learner that is in sync needs one round trip and one fsync */

/* Returns the invocation of dh-etcd in a host's newest facts; "" where it is not active. */
static const char *invocation_of(const Host *h) {
        return streq(h->facts.unit.active_state, "active") ? h->facts.unit.invocation_id ?: "" : "";
}

static int has_applied(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        const uint64_t *mark = userdata;
        int r;

        r = etcd_status(w->etcd, work_node(w)->client_url, ETCD_TIMEOUT, &s, reterr);
        if (r < 0)
                return r;
        if (s.raft_applied_index >= *mark)
                return 1;

        (void) fail(reterr, -EAGAIN,
                    "%s has applied %" PRIu64 " of the %" PRIu64 " entries that the leader had %u s ago",
                    work_node(w)->address, s.raft_applied_index, *mark, (unsigned) (RECEIVE_TIMEOUT / USEC_PER_SEC));
        return 0;
}

/* Returns 1 if the learner applies an entry that the leader writes now, else 0 with the reason in *reterr. A learner
 * that was cut off a moment ago is also near the leader's index. The errors are those of learner_in_sync(). */
static int receives_entries(Work *w, Error **reterr) {
        uint64_t mark;
        int r;

        r = cluster_mark(w, &mark, reterr);
        if (r < 0) /* a password that is wrong now does not become right by waiting */
                return r == -ECANCELED || r == -EACCES ? r : 0;

        r = work_poll(w, &(Poll){ now_boot() + RECEIVE_TIMEOUT, RECEIVE_INTERVAL }, has_applied, &mark, reterr);
        return r >= 0 || r == -ECANCELED || r == -ESHUTDOWN ? r : 0;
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
