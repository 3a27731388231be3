/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, steps 6 and 7: every config.yaml lists all members, with the state "new"; the clients of every host know the
 * new nodes' endpoints and CA, and the host with the generator has the new package. All of it is for later starts and
 * for clients: a running etcd reads none of it. Every other byte stays. */

#include "basic/error.h"
#include "finish.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"

/* Also of one that is lost: it is a member. */
static json_t *addresses_of_nodes(Work *w) {
        json_t *list = json_array();

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->number > 0 && !host_leaves(h))
                        (void) json_array_append_new(list, json_string(h->address));
        return list;
}

int finish_host(Work *w, Host *h, bool check, char **reterr) {
        _cleanup_free_ char *cluster = work_initial_cluster(w, NULL);
        _cleanup_json_ json_t *options = NULL;

        if (w->request->kind == JOB_REPAIR) /* it has no new members to announce */
                return 0;
        options = job_traits(w->request->kind)->adds
                          ? json_pack("{so sb}", "clients", addresses_of_nodes(w), "check", (int) check)
                          : json_pack("{ss}", "without", w->request->old);
        if (!options || !cluster)
                return -ENOMEM;
        if (h->number > 0 && !host_leaves(h) &&
            json_object_set_new(options, "values",
                                json_pack("{ss ss}", "initial-cluster", cluster, "initial-cluster-state", "new")) < 0)
                return -ENOMEM;
        if (h->this_host && job_traits(w->request->kind)->adds &&
            json_object_set_new(options, "made", json_string(step_generate.name)) < 0)
                return -ENOMEM;
        return host_change(h->client, HOST_METHOD(Configure), w->job, check ? step_unpack.name : step_finish.name,
                           TAKE_PTR(options), CALL_TIMEOUT, reterr);
}

static int apply_to_host(Work *w, Host *h, char **reterr) {
        return finish_host(w, h, /* check= */ false, reterr);
}

static int finish_apply(void *world, char **reterr) {
        return on_hosts(world, NULL, apply_to_host, reterr);
}

static int finish_prove(void *world, char **reterr) {
        Work *w = world;
        _cleanup_free_ char *cluster = work_initial_cluster(w, NULL);
        int r = cluster ? on_hosts(w, NULL, describe_host, reterr) : -ENOMEM;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (r >= 0 && h->number > 0 && !host_leaves(h) &&
                    (!streq(h->facts.config.initial_cluster, cluster) ||
                     !streq(h->facts.config.initial_cluster_state, "new")))
                        r = fail(reterr, -EUCLEAN, "%s: %s does not list all members, with the state \"new\"",
                                 h->address, DH_ETCD_CONFIG);
        return r;
}

static void finish_foresee(void *world, StepForecast *f) {
        f->why = "a running etcd reads none of it: no restart";
}

const Step step_finish = {
        .name = "finish",
        .title = "Updating the list of members on every host and its clients",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .undoes = "only by \"dhetcd rollback\": every host gets its old files back",
        .foresee = finish_foresee,
        .apply = finish_apply,
        .prove = finish_prove,
};
