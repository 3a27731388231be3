/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Only where a member would not accept a new node as its peer, or the certificates of that node's clients: the members
 * trust the new CA, or self-signed certificate, beside their own. etcd reads what it trusts only when it starts, so
 * each is restarted, one at a time. They keep their certificates. */

#include "trust-new-ca.h"

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/steps/steps.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/package-tls.h"

void lacking_done(Lacking *l) {
        certificates_done(&l->peers);
        certificates_done(&l->users);
}

static int add_missing(Certificates *list, const Certificates *wanted, const Certificates *present) {
        for (size_t i = 0; i < wanted->n; i++)
                if (!certificates_contain(present, wanted->items[i]) && certificates_add(list, wanted->items[i]) < 0)
                        return -ENOMEM;
        return 0;
}

static int add_for_peer(Lacking *l, const PortTls *member, const Certificates *chain, const Certificates *issuers) {
        if (chain->n == 0 || certificates_find_anchor(&member->trust, chain))
                return 0;
        return certificates_add(&l->peers, certificates_find_anchor(issuers, chain) ?: chain->items[0]);
}

/* The layout of the package is the vendor's own, and may not show which certificate a node gets. */
static bool package_shows(const PackageTls *package, const Host *node) {
        const PackageNode *packed = package_tls_find(package, node->address);

        return packed && (packed->peer.n > 0 || !packed->has_peer_certificate);
}

static int add_for_unpacked_node(Lacking *l, const MemberTls *member, const Host *node, char **reterr) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        int r;

        r = member_tls_parse(node->facts.tls, &tls, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", node->address);

        r = member->client.verifies ? add_missing(&l->users, &tls.client.trust, &member->client.trust) : 0;
        if (r < 0)
                return r;

        return member->peer.verifies ? add_for_peer(l, &member->peer, &tls.peer.chain, &tls.peer.trust) : 0;
}

static int add_for_node(Lacking *l, const MemberTls *member, const PackageTls *package, const Host *node,
                        char **reterr) {
        int r;

        if (!package_shows(package, node))
                return add_for_unpacked_node(l, member, node, reterr);

        r = member->client.verifies ? add_missing(&l->users, &package->users, &member->client.trust) : 0;
        if (r < 0 || !member->peer.verifies)
                return r;

        return add_for_peer(l, &member->peer, &package_tls_find(package, node->address)->peer, &package->peers);
}

static int read_package(const Work *w, PackageTls *ret, char **reterr) {
        _cleanup_free_ char *path = work_package_path(w);

        return path ? package_tls_read_file(path, ret, reterr) : -ENOMEM;
}

static int find_lacking(Work *w, const PackageTls *package, Lacking *ret, char **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(member_tls_done) MemberTls tls = {};
                int r;

                r = member_tls_parse(h->facts.tls, &tls, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", h->address);

                FOREACH_HOST (node, w, HOSTS_NEW) {
                        r = add_for_node(ret, &tls, package, node, reterr);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}

int members_find_lacking(Work *w, Lacking *ret, char **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        int r;

        r = read_package(w, &package, reterr);
        if (r < 0)
                return r;

        return find_lacking(w, &package, ret, reterr);
}

static bool lacks_any(const Lacking *l) {
        return l->peers.n > 0 || l->users.n > 0;
}

static bool package_shows_all(const Work *w, const PackageTls *package) {
        FOREACH_HOST (node, w, HOSTS_NEW)
                if (!package_shows(package, node))
                        return false;
        return true;
}

/* By the facts of "generate": no member has changed since. */
static int trust_new_ca_check(void *world, char **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = read_package(world, &package, reterr);
        if (r < 0)
                return r;
        if (!package_shows_all(world, &package))
                return 1;

        r = find_lacking(world, &package, &lacking, reterr);
        if (r < 0)
                return r;

        return lacks_any(&lacking) ? 1 : skip_step(reterr, "the CA is the one the members trust already");
}

static bool restart_all(Work *w, const Host *h) {
        return true;
}

static int trust_on_host(Work *w, Host *h, char **reterr) {
        _cleanup_free_ char *peers = NULL, *users = NULL;
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = members_find_lacking(w, &lacking, reterr);
        if (r < 0)
                return r;
        peers = certificates_format(&lacking.peers);
        users = certificates_format(&lacking.users);
        if (!peers || !users)
                return -ENOMEM;
        return host_change(h->client, HOST_METHOD(Configure), w->job, step_trust_new_ca.name,
                           json_pack("{ss ss}", "peer_trust", peers, "client_trust", users), CALL_TIMEOUT, reterr);
}

/* The hosts remember their answers, so the step "unpack" then finds its work done. */
static int unpack_if_needed(Work *w, char **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        int r;

        r = read_package(w, &package, reterr);
        if (r < 0 || package_shows_all(w, &package))
                return r;

        work_progress(w, "the package does not show the new nodes' certificates, so it is unpacked there first");
        return step_unpack.apply(w, reterr);
}

static int trust_new_ca_apply(void *world, char **reterr) {
        _cleanup_(lacking_done) Lacking lacking = {};
        Work *w = world;
        int r;

        r = unpack_if_needed(w, reterr);
        if (r < 0)
                return r;

        r = members_find_lacking(w, &lacking, reterr);
        if (r < 0 || !lacks_any(&lacking))
                return r;

        r = on_hosts(w, is_member, trust_on_host, reterr);
        if (r < 0)
                return r;

        work_progress(w, "the CA is new: members are restarted one at a time so that they trust both");
        return cluster_rolling_restart(w, step_trust_new_ca.name, restart_all, reterr);
}

static int trust_new_ca_prove(void *world, char **reterr) {
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = on_hosts(world, is_member, describe_host, reterr);
        if (r < 0)
                return r;

        r = members_find_lacking(world, &lacking, reterr);
        if (r < 0)
                return r;

        return lacks_any(&lacking) ? fail(reterr, -EUCLEAN, "a member does not trust the new CA after its restart") : 0;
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
