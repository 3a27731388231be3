/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* initial-cluster becomes this member alone, and for one start etcd is configured to forget the others. A restored
 * snapshot has forgotten them already. This host's clients and its package no longer name them either. */

#include "basic/error.h"
#include "engine/hosts.h"
#include "engine/steps/nodes.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

static bool forces(const Work *w) {
        return !w->request->options.backup;
}

static int rescue_config_apply(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        _cleanup_free_ char *cluster = format("%s=%s", own->name, own->peer_url);
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        _cleanup_json_ json_t *values = NULL;
        int r;

        values = JSON_STRINGS("initial-cluster", cluster, "initial-cluster-state", "new", "force-new-cluster",
                              forces(w) ? "true" : NULL);
        r = describe_host(w, own, reterr);
        if (r < 0)
                return r;
        nodes_of_survivor(w, own, &membership);

        const ConfigureRequest request = { .values = values,
                                           .membership = &membership,
                                           .passwords = restore_passwords(w) };
        r = host_configure(own->client, w->job, step_rescue_config.name, &request, CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        /* A token of the old cluster gets no answer from a restored one, which may have another password too. */
        return work_open_etcd(w, reterr);
}

static int rescue_config_prove(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        _cleanup_free_ char *cluster = format("%s=%s", own->name, own->peer_url);
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_describe(own->client, CALL_TIMEOUT, &facts, reterr);
        if (r < 0)
                return r;
        if (!streq(facts.config.initial_cluster, cluster) || facts.config.force_new_cluster != forces(w))
                return fail(reterr, -EUCLEAN, "%s: %s does not have the values that were written to it", own->address,
                            DH_ETCD_CONFIG);
        return 0;
}

const Step step_rescue_config = {
        .name = "rescue-config",
        .title = "Removing the other members from config.yaml",
        .changes = CHANGES_THIS_HOST,
        .apply = rescue_config_apply,
        .prove = rescue_config_prove,
};
