/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 3: config_generator.sh makes a new package for all nodes of the job, in the order of the node numbers,
 * with the cluster's passwords, and trust in its members. Nothing of any host is changed by it. */

#include "allowed-names.h"
#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/package-nodes.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/package-tls.h"
#include "engine/hosts.h"
#include "generate.h"
#include "nodes.h"
#include "steps.h"

static char *generated_path(const Work *w) {
        return format("%s/%s/package/dh_etcd_config.tgz", DHETCD_HOST_DIR, w->job);
}

char **package_nodes(const Work *w) {
        _cleanup_strv_ char **nodes = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->number > 0)
                        strv_append(&nodes, h->address);
        return TAKE_PTR(nodes);
}

unsigned place_in_package(const Work *w, const Host *node) {
        unsigned place = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                place += h->number > 0 && h->number <= node->number;
        return place;
}

static int call_generator(Work *w, Error **reterr) {
        _cleanup_strv_ char **nodes = package_nodes(w);
        _cleanup_(membership_record_done) MembershipRecord membership = {};

        if (!nodes)
                return -ENOENT;

        nodes_membership(w, NODES_DURING_JOB, &membership);

        const GenerateRequest request = {
                .servers = nodes,
                .cluster_id = w->roster.cluster_id,
                .membership = &membership,
        };
        return host_generate(work_this_host(w)->client, w->job, step_generate.name, &request,
                             w->config->step_timeout_usec, reterr);
}

/* Warns where clients get a member's certificate in place of the CA that issued it. */
static void note_if_pinned(Work *w, const Host *h, const Certificates *trusted) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        X509 *anchor;

        if (host_leaves(h) || member_tls_parse(h->facts.tls, &tls, NULL) < 0)
                return;
        anchor = certificates_find_anchor(trusted, &tls.client.chain);
        if (!anchor || X509_cmp(anchor, tls.client.chain.items[0]) != 0 ||
            X509_NAME_cmp(X509_get_subject_name(anchor), X509_get_issuer_name(anchor)) == 0)
                return;
        work_event(w, EVENT_CERTIFICATE_NOTE, LOG_NOTICE, h,
                   "%s: The CA of its client port is not in its own files, so the package and the clients of new nodes "
                   "trust its certificate directly",
                   h->address,
                   advise_text("When you renew that certificate, add the CA to their cacert. If CAFile= is set in "
                               "/etc/dhetcd/dhetcd.conf, jobs distribute the CA"));
}

static int check_names_of_new_nodes(const Work *w, const PackageTls *tls, Error **reterr) {
        _cleanup_strv_ char **names = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                const PackageNode *node = package_tls_find(tls, h->address);

                if (h->role == ROLE_JOINING && node)
                        allowed_names_add(&names, &node->peer);
        }
        return allowed_names_check(w, names, /* restarts= */ true, reterr);
}

/* The worker trusts what the package's clients trust: the new nodes, and the members. */
static int trust_package(Work *w, const char *path, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls tls = {};
        int r;

        r = package_tls_read_file(path, &tls, reterr);
        if (r < 0)
                return r;

        r = check_names_of_new_nodes(w, &tls, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (w->request->kind->adds)
                        note_if_pinned(w, h, &tls.servers);
        r = work_trust(w, &tls.servers, reterr);
        if (r <= 0)
                return r;
        return distribute_plan(w, reterr); /* whoever takes the job over must trust them as well */
}

static int generate_apply(Work *w, Error **reterr) {
        _cleanup_free_ char *from = generated_path(w), *to = work_package_path(w);
        _cleanup_(package_info_freep) PackageInfo *package = NULL;
        _cleanup_strv_ char **nodes = package_nodes(w);
        int r;

        r = on_hosts(w, is_member, describe_host, reterr);
        if (r < 0)
                return r;

        r = call_generator(w, reterr);
        if (r < 0)
                return r;

        r = package_inspect(from, &package, reterr);
        if (r < 0)
                return r;

        r = package_check_nodes(package, w->roster.cluster_id, nodes, reterr);
        if (r < 0)
                return r;

        r = package_copy(from, to, 0600, reterr);
        if (r < 0)
                return r;

        return trust_package(w, to, reterr);
}

static void generate_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "config_generator.sh works on copies, and the cluster keeps its ID and its passwords";
}

static const char *const scripts[] = { "generate", NULL };

const Step step_generate = {
        .name = "generate",
        .title = "Generating the configuration package for all nodes",
        .changes = CHANGES_THIS_HOST,
        .scripts = scripts,
        .undoes = "nothing was changed",
        .foresee = generate_foresee,
        .apply = generate_apply,
};

int deliver_package(Work *w, Host *h, Error **reterr) {
        _cleanup_free_ char *path = work_package_path(w), *data = NULL;
        char digest[DIGEST_HEX_SIZE];
        size_t size;
        int r;

        r = read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r < 0)
                return fail_to_read(reterr, r, path, PACKAGE_SIZE_MAX);
        digest_bytes(data, size, digest);
        r = host_deliver(h->client, w->job, data, size, digest, CALL_TIMEOUT, reterr);
        explicit_bzero(data, size);
        return r;
}

void lacking_done(Lacking *l) {
        certificates_done(&l->peers);
        certificates_done(&l->users);
        certificates_done(&l->unproven);
}
