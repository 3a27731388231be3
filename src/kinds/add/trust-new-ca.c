/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Only where a member would not accept a new node as its peer, or the certificates of that node's clients: the members
 * trust the new CA, or self-signed certificate, beside their own. etcd reads what it trusts only when it starts, so
 * each is restarted, one at a time. They keep their certificates. */

#include "add.h"
#include "basic/advice.h"
#include "basic/error.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/package-tls.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "inspect/view.h"

static int add_missing(Certificates *list, const Certificates *wanted, const Certificates *present) {
        for (size_t i = 0; i < wanted->n; i++)
                if (!certificates_contain(present, wanted->items[i]) && certificates_add(list, wanted->items[i]) < 0)
                        return -E2BIG;
        return 0;
}

static bool verifies_a_member(const Work *w, X509 *anchor) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(member_tls_done) MemberTls tls = {};

                if (member_tls_parse(h->facts.tls, &tls, NULL) >= 0 && certificate_verifies(anchor, &tls.peer.chain))
                        return true;
        }
        return false;
}

static int add_for_peer(const Work *w, Lacking *l, const PortTls *member, const Certificates *chain,
                        const Certificates *issuers) {
        X509 *anchor;

        if (chain->n == 0)
                return 0;

        anchor = certificates_find_anchor(&member->trust, chain);
        if (!anchor)
                return certificates_add(&l->peers, certificates_find_anchor(issuers, chain) ?: chain->items[0]);

        return verifies_a_member(w, anchor) ? 0 : certificates_add(&l->unproven, anchor);
}

/* The layout of the package is the vendor's own, and may not show which certificate a node gets. */
static bool package_shows(const PackageTls *package, const Host *node) {
        const PackageNode *packed = package_tls_find(package, node->address);

        return packed && (packed->peer.n > 0 || !packed->has_peer_certificate);
}

static int add_for_unpacked_node(const Work *w, Lacking *l, const MemberTls *member, const Host *node, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        int r;

        if (node->untried) {
                l->incomplete = true;
                return 0;
        }

        r = member_tls_parse(node->facts.tls, &tls, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", node->address);

        r = member->client.verifies ? add_missing(&l->users, &tls.client.trust, &member->client.trust) : 0;
        if (r < 0)
                return r;

        return member->peer.verifies ? add_for_peer(w, l, &member->peer, &tls.peer.chain, &tls.peer.trust) : 0;
}

static int add_for_node(const Work *w, Lacking *l, const MemberTls *member, const PackageTls *package, const Host *node,
                        Error **reterr) {
        int r;

        if (!package_shows(package, node))
                return add_for_unpacked_node(w, l, member, node, reterr);

        r = member->client.verifies ? add_missing(&l->users, &package->users, &member->client.trust) : 0;
        if (r < 0 || !member->peer.verifies)
                return r;

        return add_for_peer(w, l, &member->peer, &package_tls_find(package, node->address)->peer, &package->peers);
}

static int read_package(const Work *w, PackageTls *ret, Error **reterr) {
        _cleanup_free_ char *path = work_package_path(w);

        return package_tls_read_file(path, ret, reterr);
}

static int add_for_member(const Work *w, Lacking *l, const PackageTls *package, const Host *member, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        int r;

        r = member_tls_parse(member->facts.tls, &tls, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", member->address);

        FOREACH_HOST (node, w, HOSTS_NEW) {
                r = add_for_node(w, l, &tls, package, node, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int find_lacking(Work *w, const PackageTls *package, Lacking *ret, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                int r = add_for_member(w, ret, package, h, reterr);

                if (r < 0)
                        return r;
        }
        return 0;
}

int members_find_lacking(Work *w, Lacking *ret, Error **reterr) {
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
static int trust_new_ca_check(Work *w, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = read_package(w, &package, reterr);
        if (r < 0)
                return r;
        if (!package_shows_all(w, &package))
                return 1;

        r = find_lacking(w, &package, &lacking, reterr);
        if (r < 0)
                return r;

        if (lacks_any(&lacking) || lacking.unproven.n > 0)
                return 1;

        return skip_step(reterr, "the members already trust the CA");
}

static int restart_members(Work *w, Error **reterr) {
        return cluster_rolling_restart(w, step_trust_new_ca.name, /* wanted= */ NULL, reterr);
}

static int trust_on_host(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *peers = NULL, *users = NULL;
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = members_find_lacking(w, &lacking, reterr);
        if (r < 0)
                return r;
        peers = certificates_format(&lacking.peers);
        users = certificates_format(&lacking.users);
        return host_configure(h->client, w->job, step_trust_new_ca.name,
                              &(ConfigureRequest){ .peer_trust = peers, .client_trust = users }, CALL_TIMEOUT, reterr);
}

static int unpack_if_needed(Work *w, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        int r;

        r = read_package(w, &package, reterr);
        if (r < 0 || package_shows_all(w, &package))
                return r;

        work_progress(w, "the package does not show the new nodes' certificates, so it is unpacked there first");
        return unpack_early(w, reterr);
}

/* Returns 1 if every member accepts the node's certificate in a handshake, else 0. */
static int members_accept(Work *w, Host *node, Error **reterr) {
        _cleanup_(survey_answer_done) SurveyAnswer survey = {};
        _cleanup_free_ SurveyPeer *peers = xcalloc(w->roster.n_hosts, sizeof(SurveyPeer));
        size_t n = 0, accepted = 0;
        int r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                peers[n++] = (SurveyPeer){ .url = h->peer_url, .tls = true };

        r = host_survey(node->client, NULL, &(SurveyRequest){ .peers = peers, .n_peers = n }, &survey, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < survey.n_peers; i++)
                accepted += !survey.peers[i].error;
        return accepted == work_members(w);
}

/* The members' files have the CA, but a running etcd trusts what they had at its start. */
static int restart_if_refused(Work *w, Error **reterr) {
        int r;

        r = unpack_early(w, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (node, w, HOSTS_NEW) {
                r = members_accept(w, node, reterr);
                if (r < 0)
                        return r;
                if (r > 0)
                        continue;

                work_progress(
                        w,
                        "the members' files have the CA, but a running member refuses %s, so the members are restarted",
                        node->address);
                return restart_members(w, reterr);
        }
        return 0;
}

/* The proof comes before the restarts, which would be in vain otherwise. */
static int prove_trust(Work *w, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        int r;

        r = on_hosts(w, is_member, describe_host, reterr);
        if (r < 0)
                return r;

        r = read_package(w, &package, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(lacking_done) Lacking lacking = {};

                r = add_for_member(w, &lacking, &package, h, reterr);
                if (r < 0)
                        return r;
                if (lacks_any(&lacking))
                        return fail(reterr, -EUCLEAN,
                                    "%s: the trusted-ca-file of %s lacks the new CA that the job has added", h->address,
                                    lacking.peers.n > 0 ? "peer-transport-security" : "client-transport-security",
                                    advise_text("Stop the process that rewrites that file, and start the job again"));
        }
        return 0;
}

static int trust_new_ca_apply(Work *w, Error **reterr) {
        _cleanup_(lacking_done) Lacking lacking = {};
        int r;

        r = unpack_if_needed(w, reterr);
        if (r < 0)
                return r;

        r = members_find_lacking(w, &lacking, reterr);
        if (r < 0)
                return r;
        if (!lacks_any(&lacking))
                return lacking.unproven.n > 0 ? restart_if_refused(w, reterr) : 0;

        work_progress(w, "unpacking the package on the new nodes before any member restarts");
        r = unpack_early(w, reterr);
        if (r < 0)
                return r;

        r = on_hosts(w, is_member, trust_on_host, reterr);
        if (r < 0)
                return r;

        r = prove_trust(w, reterr);
        if (r < 0)
                return r;

        work_progress(w, "the CA is new, so the members are restarted one at a time to load it");
        return restart_members(w, reterr);
}

static void trust_new_ca_foresee(Work *w, StepForecast *f) {
        f->restarts = CHANGES_MEMBERS;
        f->perhaps = true;
        f->why = "only if config_generator.sh creates a new CA, because etcd reads its trusted CAs only when it starts";
}

const Step step_trust_new_ca = {
        .name = "trust-new-ca",
        .title = "Making the members trust the new CA as well",
        .changes = CHANGES_MEMBERS,
        .undoes = "the members' files are restored, without a restart",
        .foresee = trust_new_ca_foresee,
        .check = trust_new_ca_check,
        .apply = trust_new_ca_apply,
};
