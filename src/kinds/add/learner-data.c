/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Compares a learner's data with the leader's before the promotion.
 *
 * Each member numbers the writes itself, so a write that one member lacks shifts all of its later revisions. The job
 * therefore writes a key, and compares the revision that each of the two members has given to that write. Other
 * clients, compaction and expiring leases do not affect the result. A hash is no alternative: a learner does not answer
 * HashKV, and the request would block the leader's writes.
 *
 * Changes of users, roles and leases have no revision of that kind, so learner-database.c compares them. */

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/names.h"
#include "engine/cluster/cluster.h"
#include "engine/retry.h"
#include "inspect/hazards.h"
#include "learner.h"

typedef struct Probe {
        const char *key;
        Host *leader;
        int64_t at_leader, at_learner; /* the revision of the key; 0 if the member lacks it */
} Probe;

static int write_key(Work *w, Probe *probe, Error **reterr) {
        int r;

        r = cluster_leader(w, &probe->leader, reterr);
        if (r < 0)
                return r;

        r = etcd_put_and_read(w->etcd, probe->leader->client_url, probe->key, w->job, ETCD_TIMEOUT, reterr);
        if (r < 0)
                return r;

        return etcd_key_revision(w->etcd, probe->leader->client_url, probe->key, ETCD_TIMEOUT, &probe->at_leader,
                                 reterr);
}

static int read_key_at_learner(Work *w, Probe *probe, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = learner_in_sync(w, reterr);
        if (r < 0)
                return r;
        if (r == 0)
                return -EHOSTDOWN;

        probe->at_learner = 0;
        r = etcd_key_revision(w->etcd, work_node(w)->client_url, probe->key, ETCD_TIMEOUT, &probe->at_learner, &why);
        if (r < 0 && r != -ENOENT)
                return fail_with(reterr, r, why);
        return 0;
}

/* An earlier write or deletion of the key may have timed out, and taken effect between the two reads. Listing the
 * alarms goes through the raft log, so afterwards the leader has applied everything that the learner had. */
static int confirm_difference(Work *w, Probe *probe, Error **reterr) {
        int64_t revision;
        int r;

        r = etcd_alarms(w->etcd, probe->leader->client_url, ETCD_TIMEOUT, /* ret= */ NULL, reterr);
        if (r < 0)
                return r;

        r = etcd_key_revision(w->etcd, probe->leader->client_url, probe->key, ETCD_TIMEOUT, &revision, reterr);
        if (r < 0)
                return r;
        if (revision != probe->at_leader)
                return fail(reterr, -EAGAIN, "the key %s was written again during the comparison", probe->key);

        return 0;
}

static int compare_once(Work *w, void *userdata, Error **reterr) {
        Probe *probe = userdata;
        int r;

        r = write_key(w, probe, reterr);
        if (r < 0)
                return r;

        r = read_key_at_learner(w, probe, reterr);
        if (r < 0)
                return r;
        if (probe->at_learner == probe->at_leader)
                return 0;

        return confirm_difference(w, probe, reterr);
}

static Advice *advise_upgrade(const EtcdStatus *learner) {
        if (!version_joins_without_permissions(learner->version))
                return NULL;

        return advise_text("This etcd version has a known bug (etcd#14571). If the learner has dropped writes while it "
                           "joined, upgrade etcd to 3.4.22 or 3.5.6 or later, or add the node while no client writes");
}

/* Advises a snapshot-count that causes exactly one raft snapshot. With a low count, a snapshot may become the last
 * entry of the log, and the next start then restores the entries that force-new-cluster has discarded. */
static Advice *advise_raft_snapshot(const EtcdStatus *learner) {
        return advice_join(
                advise_text("After a rescue or force-new-cluster, the etcd log may lack writes that the database "
                            "contains (etcd#14009). New nodes avoid that log once each member has a raft snapshot"),
                advise_text("On one member at a time, set \"snapshot-count: %" PRIu64 "\" in " DH_ETCD_CONFIG
                            " and restart " DH_ETCD_UNIT ". Then restore the former value, and restart it again",
                            learner->raft_applied_index - 1));
}

/* Returns -EUCLEAN with the difference. */
static int compare_keys(Work *w, const char *key, Error **reterr) {
        Probe probe = { .key = key };
        int r;

        r = work_retry(w, &(Retry){ .timeout = GATE_TIMEOUT }, compare_once, &probe, reterr);
        if (r < 0)
                return r;
        if (probe.at_learner == probe.at_leader)
                return 0;

        return fail(reterr, -EUCLEAN, "a test write has revision %" PRId64 " on %s, but %s on the learner",
                    probe.at_leader, probe.leader->address,
                    probe.at_learner > 0 ? PURPOSE("%" PRId64, probe.at_learner) : "is missing");
}

static int read_status(Work *w, void *userdata, Error **reterr) {
        return etcd_status(w->etcd, work_node(w)->client_url, ETCD_TIMEOUT, userdata, reterr);
}

int learner_check_data(Work *w, Error **reterr) {
        _cleanup_free_ char *key = cluster_probe_key(w);
        _cleanup_(etcd_status_done) EtcdStatus learner = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = compare_keys(w, key, &why);
        if (r >= 0)
                r = learner_compare_database(w, key, &why);
        if (r < 0 && r != -EUCLEAN)
                return fail_with(reterr, r, why);

        /* If this fails, the verification or the rollback deletes the key. */
        (void) (cluster_forget_probe(w, NULL) < 0);
        if (r >= 0)
                return 0;

        r = work_wait_out(w, read_status, &learner, reterr);
        if (r < 0)
                return r;

        return fail(reterr, -EUCLEAN, "the learner on %s has different data than the cluster, and was not promoted: %s",
                    work_node(w)->address, CAUSE(why, -EUCLEAN), advise_upgrade(&learner),
                    advise_raft_snapshot(&learner));
}
