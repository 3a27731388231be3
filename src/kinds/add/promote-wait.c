/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "promote-wait.h"

#include "add.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"

#define HEALTH_INTERVAL (5 * USEC_PER_SEC) /* etcd's constant of that name */
#define CONNECT_USEC USEC_PER_SEC          /* from the start of etcd's process until it has connected to its peers */

/* etcd connects a little before it is ready, and the promotion comes before the next addition. If the wait ends too
 * early, that addition is retried. */
#define WAIT_USEC (HEALTH_INTERVAL - 120 * USEC_PER_MSEC)

/* From etcd 3.5.30 on a connected majority is enough. The old voters are one, unless the job has restarted them. */
static bool old_voters_suffice(Work *w, size_t voters) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        Host *leader;

        if (voters <= 2 || work_was_begun(w, &step_trust_new_ca, 0))
                return false;
        if (cluster_leader(w, &leader, NULL) < 0 ||
            etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &status, NULL) < 0)
                return false;
        return strverscmp(status.version, "3.5.30") >= 0 && strverscmp(status.version, "3.6") < 0;
}

/* An etcd that is ready has connected to the leader. One that gets a snapshot is connected long before it is ready. */
static uint64_t time_connected(const HostFacts *facts) {
        int64_t since = facts->unit.started_usec + (int64_t) CONNECT_USEC;

        if (facts->unit.ready_usec < since)
                since = facts->unit.ready_usec;
        return facts->time_usec > since ? (uint64_t) (facts->time_usec - since) : 0;
}

int promote_wait(Work *w, Error **reterr) {
        Host *node = work_node(w);
        size_t voters = work_members(w) + node->joins;
        uint64_t connected;
        int r;

        if (!w->request->nodes[node->joins] || voters % 2 == 1 || old_voters_suffice(w, voters))
                return 0;

        relay_scripts(w);
        r = describe_host(w, node, reterr);
        if (r < 0)
                return r;

        connected = time_connected(&node->facts);
        if (connected >= WAIT_USEC)
                return 0;

        work_progress(w, "waiting while %s has no vote: etcd adds the next node only 5 s after this one has connected",
                      node->address);
        return work_sleep(w, WAIT_USEC - connected);
}
