/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Only where a member would not accept a new node as its peer, or the certificates of that node's clients: the members
 * trust the new CA, or self-signed certificate, beside their own. etcd reads what it trusts only when it starts, so
 * each is restarted, one at a time. They keep their certificates. */

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/package-tls.h"

/* The certificates that any of the members lacks. */
typedef struct Lacking {
        Certificates peers, users;
} Lacking;

static void lacking_done(Lacking *l) {
        certificates_done(&l->peers);
        certificates_done(&l->users);
}

static int add_missing(Certificates *list, const Certificates *wanted, const Certificates *present) {
        for (size_t i = 0; i < wanted->n; i++)
                if (!certificates_contain(present, wanted->items[i]) && certificates_add(list, wanted->items[i]) < 0)
                        return -ENOMEM;
        return 0;
}

/* Where the node's certificate is not found in the package, the member gets all that the package's members trust. */
static int add_for_peer(Lacking *l, const PortTls *member, const PackageTls *package, const Host *node) {
        const PackageNode *packed = package_tls_find(package, node->address);

        if (!packed || packed->peer.n == 0)
                return add_missing(&l->peers, &package->peers, &member->trust);
        if (certificates_find_anchor(&member->trust, &packed->peer))
                return 0;
        return certificates_add(&l->peers,
                                certificates_find_anchor(&package->peers, &packed->peer) ?: packed->peer.items[0]);
}

static int find_lacking(Work *w, Lacking *ret, char **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        _cleanup_free_ char *path = work_package_path(w);
        int r;

        if (!path)
                return -ENOMEM;
        r = package_tls_read_file(path, &package, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(member_tls_done) MemberTls tls = {};

                r = member_tls_parse(h->facts.tls, &tls, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", h->address);
                if (tls.client.verifies) {
                        r = add_missing(&ret->users, &package.users, &tls.client.trust);
                        if (r < 0)
                                return r;
                }
                if (!tls.peer.verifies)
                        continue;
                FOREACH_HOST (node, w, HOSTS_NEW) {
                        r = add_for_peer(ret, &tls.peer, &package, node);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}

/* By the facts of "generate": no member has changed since. */
static int trust_new_ca_check(void *world, char **reterr) {
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = find_lacking(world, &lacking, reterr);
        if (r < 0)
                return r;
        if (lacking.peers.n > 0 || lacking.users.n > 0)
                return 1;
        return skip_step(reterr, "the CA is the one the members trust already");
}

static bool restart_all(Work *w, const Host *h) {
        return true;
}

static int trust_on_host(Work *w, Host *h, char **reterr) {
        _cleanup_free_ char *peers = NULL, *users = NULL;
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = find_lacking(w, &lacking, reterr);
        if (r < 0)
                return r;
        peers = certificates_format(&lacking.peers);
        users = certificates_format(&lacking.users);
        if (!peers || !users)
                return -ENOMEM;
        return host_change(h->client, HOST_METHOD(Configure), w->job, step_trust_new_ca.name,
                           json_pack("{ss ss}", "peer_trust", peers, "client_trust", users), CALL_TIMEOUT, reterr);
}

static int trust_new_ca_apply(void *world, char **reterr) {
        Work *w = world;
        int r = on_hosts(w, is_member, trust_on_host, reterr);

        if (r < 0)
                return r;
        work_progress(w, "the CA is new: members are restarted one at a time so that they trust both");
        return cluster_rolling_restart(w, step_trust_new_ca.name, restart_all, reterr);
}

static int trust_new_ca_prove(void *world, char **reterr) {
        int r = on_hosts(world, is_member, describe_host, reterr);

        if (r >= 0)
                r = trust_new_ca_check(world, reterr);
        return r > 0 ? fail(reterr, -EUCLEAN, "a member does not trust the new CA after its restart") : r;
}

static void trust_new_ca_foresee(void *world, StepForecast *f) {
        f->restarts = CHANGES_MEMBERS;
        f->perhaps = true;
        f->why = "only where config_generator.sh makes a new CA: a running etcd reads the CAs it trusts only when it "
                 "starts";
}

const Step step_trust_new_ca = {
        .name = "trust-new-ca",
        .title = "Making the members trust the new CA beside the present one",
        .changes = CHANGES_MEMBERS,
        .undoes = "the members get their old files back, without a restart",
        .foresee = trust_new_ca_foresee,
        .check = trust_new_ca_check,
        .apply = trust_new_ca_apply,
        .prove = trust_new_ca_prove,
};
