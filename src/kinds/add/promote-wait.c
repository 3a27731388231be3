/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "promote-wait.h"

#include "add.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "inspect/hazards.h"

#define HEALTH_INTERVAL (5 * USEC_PER_SEC) /* etcd's constant of that name */
#define CONNECT_USEC USEC_PER_SEC          /* from the start of etcd's process until it has connected to its peers */

/* etcd connects a little before it is ready, and the promotion comes before the next addition. If the wait ends too
 * early, that addition is retried. */
#define WAIT_USEC (HEALTH_INTERVAL - 120 * USEC_PER_MSEC)

/* From etcd 3.5.30 and 3.6.11 on a connected majority is enough, which the old voters are. */
static bool old_voters_suffice(Work *w, size_t voters) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        Host *leader;

        if (voters <= 2)
                return false;
        if (cluster_leader(w, &leader, NULL) < 0 ||
            etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &status, NULL) < 0)
                return false;
        return strverscmp(status.version, version_same_minor(status.version, "3.5.0") ? "3.5.30" : "3.6.11") >= 0;
}

/* An etcd that is ready has connected to the leader. One that gets a snapshot is connected long before it is ready. */
static uint64_t time_connected(const HostFacts *facts) {
        int64_t since = facts->unit.started_usec + (int64_t) CONNECT_USEC;

        if (facts->unit.ready_usec < since)
                since = facts->unit.ready_usec;
        return facts->time_usec > since ? (uint64_t) (facts->time_usec - since) : 0;
}

/* Returns the voter that has connected last of those that etcd asks for; NULL if the job has started none of them. */
static Host *last_needed(Work *w, size_t voters) {
        const JobNotes notes = NOTES(w, job_notes);

        if (!old_voters_suffice(w, voters))
                return work_node(w);
        if (notes.n_restarts == 0)
                return NULL;
        if (work_node(w)->joins > 1) /* The majority may need an earlier node of this job. */
                return work_node(w);
        return work_find_host(w, notes.restarts[notes.n_restarts - 1].host);
}

int promote_wait(Work *w, Error **reterr) {
        Host *node = work_node(w), *last;
        size_t voters = work_members(w) + node->joins;
        uint64_t connected;
        int r;

        if (!w->request->nodes[node->joins] || voters % 2 == 1)
                return 0;

        last = last_needed(w, voters);
        if (!last)
                return 0;

        relay_scripts(w);
        r = describe_host(w, last, reterr);
        if (r < 0)
                return r;

        connected = time_connected(&last->facts);
        if (connected >= WAIT_USEC)
                return 0;

        work_progress(w, "waiting before promoting %s: etcd accepts the next node only 5 s after %s has connected",
                      node->address, last == node ? "this one" : last->address);
        return work_sleep(w, WAIT_USEC - connected);
}
