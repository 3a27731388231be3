/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, steps 6 and 7: every config.yaml lists all members, with the state "new"; the clients and the package of every
 * host know the members' endpoints and certificates; CAs that dhetcd added and no member needs are dropped. All of it
 * is for later starts and for clients: a running etcd reads none of it. Every other byte stays. */

#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "finish.h"
#include "nodes.h"
#include "steps.h"

/* Also of one that is lost: it is a member. */
static char **addresses_of_nodes(Work *w) {
        _cleanup_strv_ char **list = xcalloc(1, sizeof(char *));

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->number > 0 && !host_leaves(h))
                        strv_append(&list, h->address);
        return TAKE_PTR(list);
}

/* On the host of a member that leaves, an endpoint on the loopback interface is that member. */
static void add_loopback_names(MembershipRecord *membership) {
        static const char *const loopback[] = { "localhost", "127.0.0.1", "::1" };

        for (size_t i = 0; i < ELEMENTSOF(loopback); i++)
                node_add_name(membership, membership->left, loopback[i]);
}

/* A request, with the JSON that it borrows. */
typedef struct Finish {
        ConfigureRequest request;
        MembershipRecord membership;
        json_t *values;
        char **clients;
} Finish;

static void finish_done(Finish *f) {
        membership_record_done(&f->membership);
        strv_free(f->clients);
        json_decref(f->values);
}

static void make_request(Work *w, const Host *h, bool check, Finish *ret) {
        _cleanup_free_ char *cluster = work_initial_cluster(w, NULL);

        nodes_membership(w, check ? NODES_REHEARSAL : NODES_AFTER_JOB, &ret->membership);
        if (host_leaves(h))
                add_loopback_names(&ret->membership);

        if (h->number > 0 && !host_leaves(h)) {
                ret->values = JSON_STRINGS("initial-cluster", cluster, "initial-cluster-state", "new");
        }

        ret->request = (ConfigureRequest){ .membership = &ret->membership, .values = ret->values };
        if (!w->request->kind->adds) {
                ret->request.without = w->request->old;
                return;
        }

        ret->request.clients = ret->clients = addresses_of_nodes(w);
        ret->request.check = check;
        ret->request.renew = h->joins > 0;
        ret->request.made = h->this_host ? step_generate.name : NULL;
}

json_t *finish_request(Work *w, const Host *h) {
        _cleanup_(finish_done) Finish f = {};

        make_request(w, h, /* check= */ false, &f);

        return configure_request_write(&f.request);
}

int finish_host(Work *w, Host *h, const char *trial, Error **reterr) {
        _cleanup_(finish_done) Finish f = {};

        make_request(w, h, /* check= */ trial, &f);
        return host_configure(h->client, w->job, trial ?: step_finish.name, &f.request, CALL_TIMEOUT, reterr);
}

static int apply_to_host(Work *w, Host *h, Error **reterr) {
        return finish_host(w, h, /* trial= */ NULL, reterr);
}

/* A worker that recovers the job has no facts yet. */
static bool lacks_certificates(const Work *w, const Host *h) {
        return h->number > 0 && !host_leaves(h) && !h->facts.tls;
}

int finish_clients(Work *w, Host *h, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        int r;

        r = on_hosts(w, lacks_certificates, describe_host, reterr);
        if (r < 0)
                return r;

        nodes_membership(w, NODES_AFTER_JOB, &membership);

        add_loopback_names(&membership);
        return host_configure(h->client, w->job, step_finish.name,
                              &(ConfigureRequest){ .membership = &membership, .renew = true }, CALL_TIMEOUT, reterr);
}

static int finish_apply(Work *w, Error **reterr) {
        int r;

        r = on_hosts(w, lacks_certificates, describe_host, reterr);
        if (r < 0)
                return r;
        return on_hosts(w, NULL, apply_to_host, reterr);
}

static void finish_foresee(Work *w, StepForecast *f) {
        f->why = "a running etcd does not read these files, so no restart is needed";
}

const Step step_finish = {
        .name = "finish",
        .title = "Updating the member list in every host's configuration",
        .changes = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .undoes = "only by \"dhetcd rollback\", which restores the files of every host",
        .foresee = finish_foresee,
        .apply = finish_apply,
};
