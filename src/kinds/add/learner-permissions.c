/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "learner-permissions.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "inspect/hazards.h"
#include "learner.h"

/* Returns 1 if the learner's version has the defect. */
static int has_defect(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = etcd_status(w->etcd, work_node(w)->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;

        return version_joins_without_permissions(status.version);
}

int learner_reload_permissions(Work *w, Error **reterr) {
        Host *node = work_node(w);
        int r;

        r = cluster_persist(w, has_defect, NULL, reterr);
        if (r <= 0)
                return r;

        work_progress(w, "restarting the learner on %s, so that its etcd loads the users' permissions", node->address);
        etcd_client_disconnect(w->etcd);
        r = host_unit_verb(node->client, w->job, w->step->name, "restart", w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;

        return 1;
}

typedef struct Probe {
        const char *key;
        int64_t at_leader, at_learner; /* the revision that each has given to one write of the key */
} Probe;

static int write_probe(Work *w, void *userdata, Error **reterr) {
        Probe *probe = userdata;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        r = etcd_put_and_read(w->etcd, leader->client_url, probe->key, w->job, ETCD_TIMEOUT, reterr);
        if (r < 0)
                return r;

        r = etcd_key_revision(w->etcd, leader->client_url, probe->key, ETCD_TIMEOUT, &probe->at_leader, reterr);
        if (r < 0)
                return r;

        r = learner_in_sync(w, reterr);
        if (r < 0)
                return r;
        if (r == 0)
                return -EAGAIN;

        return etcd_key_revision(w->etcd, work_node(w)->client_url, probe->key, ETCD_TIMEOUT, &probe->at_learner,
                                 reterr);
}

/* A learner does not answer HashKV. But each member numbers the writes itself, so a dropped write lowers all later
 * revisions. */
int learner_check_writes(Work *w, Error **reterr) {
        _cleanup_free_ char *key = cluster_probe_key(w);
        Probe probe = { .key = key };
        int r;

        if (!key)
                return -ENOMEM;

        r = work_retry(w, &(Retry){ .timeout = GATE_TIMEOUT }, write_probe, &probe, reterr);
        (void) (cluster_forget_probe(w, NULL) < 0);
        if (r < 0)
                return r;

        if (probe.at_learner != probe.at_leader)
                return fail(
                        reterr, -EUCLEAN,
                        "the learner on %s has dropped writes while it joined (etcd#14571), and is not promoted: it "
                        "has revision %" PRId64 " where the leader has %" PRId64,
                        work_node(w)->address, probe.at_learner, probe.at_leader,
                        advise_text(
                                "Upgrade etcd to 3.4.22 or 3.5.6 or later, or add the node while no client writes"));
        return 0;
}
