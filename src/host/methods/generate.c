/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Generate: the vendor's generator makes a configuration package for all nodes. It works on copies; what it has made
 * replaces the host's own in a later step. The cluster has passwords already, which replace the generated ones in the
 * package; and its clients and members trust the present members, which keep their certificates. */

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/clients/package-update.h"
#include "deephaven/package-listing.h"
#include "deephaven/package.h"
#include "deephaven/tls/planted.h"
#include "host/clients/client-edit.h"
#include "host/clients/client-future.h"
#include "host/edit-config.h"
#include "host/scripts/script.h"
#include "protocol/method-files.h"

#define SERVERS_MAX 64U

static int generate_in_stage(const Call *c, const Stage *stage, Error **reterr) {
        char *const *servers = c->request.generate.servers;
        const char *argv[SERVERS_MAX + 8] = { DH_CONFIG_GENERATOR, "--self-signed", "--servers" };
        size_t n = 3;
        int r;

        for (size_t i = 0; servers && servers[i] && i < SERVERS_MAX; i++)
                argv[n++] = servers[i];
        argv[n++] = "--cluster-id";
        argv[n++] = c->request.generate.cluster_id;
        argv[n++] = "--root-user-dhadmin";
        r = script_run(c, &(Script){ .name = "generate", .argv = argv, .stage = stage }, reterr);
        if (r < 0)
                return r;

        /* The generator may install what it has made. This host keeps its configuration and its clients' passwords. */
        r = path_exists(DH_ETCD_LATEST) > 0 ? stage_reset(stage, DH_ETCD_LATEST, reterr) : 0;
        if (r < 0)
                return r;

        return clients_reset(stage, reterr);
}

/* Root vouches for the certificates of CAFile=. */
static int read_vouched(Certificates *ret, Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;
        if (!config->etcd_ca_file)
                return 0;
        r = read_file(config->etcd_ca_file, PEM_SIZE_MAX, /* follow= */ true, &text, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, config->etcd_ca_file, PEM_SIZE_MAX);
        return certificates_parse(text, ret, reterr);
}

/* Peers with auto-tls have certificates that nobody can verify. */
static int check_peers_match(const PackageTls *tls, const Membership *m, Error **reterr) {
        for (const Node *node = m->nodes; node < m->nodes + m->n_nodes; node++) {
                const PackageNode *packed = node->joins ? package_tls_find(tls, node->address) : NULL;

                for (const Node *old = m->nodes; packed && old < m->nodes + m->n_nodes; old++)
                        if (old->tls.peer.verifies && !packed->has_peer_certificate)
                                return fail(reterr, -EKEYREJECTED,
                                            "%s verifies its peers, and would refuse the new node %s, which has no "
                                            "cert-file in peer-transport-security",
                                            old->address, node->address,
                                            advise_text("Make config_generator.sh secure the peers as the members do"));
        }
        return 0;
}

static int check_certificates(const Stage *stage, const char *package, const json_t *scan, const Membership *m,
                              Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        _cleanup_certificates_ Certificates vouched = {};
        _cleanup_(package_tls_done) PackageTls tls = {};
        int r;

        r = package_archive_read_file(package, &p, reterr);
        if (r < 0)
                return r;
        r = package_tls_read(p, &tls, reterr);
        if (r < 0)
                return r;
        r = read_vouched(&vouched, reterr);
        if (r < 0)
                return r;

        r = planted_find(scan, p, &tls, m, &vouched);
        if (r < 0)
                return fail(reterr, r, "its certificates cannot be read: %s", strerror(-r));
        if (r > 0)
                return fail(
                        reterr, -EPERM,
                        "it contains a CA that was found in %s in a file not owned by root, and that no member trusts",
                        DH_SYSCONFIG_DIR,
                        advise_text("Find out who put it there, and remove it. If it is the cluster's own CA, name a "
                                    "copy as CAFile= in /etc/dhetcd/dhetcd.conf, section [etcd]"));

        r = check_peers_match(&tls, m, reterr);
        if (r < 0)
                return r;
        r = clients_check_authority(stage, m, &tls, reterr);
        if (r < 0)
                return r;
        return package_check_authority(p, &tls, m, reterr);
}

static int complete_package(const Stage *stage, const json_t *scan, const Membership *m, char **ret, Error **reterr) {
        _cleanup_free_ char *clients = NULL;
        int r;

        r = stage_path_below(stage, DH_SYSCONFIG_DIR, DH_PACKAGE, ret, reterr);
        if (r < 0)
                return r;
        r = stage_path(stage, DH_CLIENT_DIR, &clients, reterr);
        if (r < 0)
                return r;
        r = check_certificates(stage, *ret, scan, m, reterr);
        if (r < 0)
                return r;
        return package_merge(*ret, clients, m, reterr);
}

/* What the worker, and every other host, gets of it. */
static int keep_package(const Call *c, const char *made, Error **reterr) {
        _cleanup_free_ char *folder = format("%s/" PACKAGE_FOLDER, c->dir), *path = call_package_path(c);
        int r;

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));

        return package_copy(made, path, 0600, reterr);
}

static int make_package(const Call *c, const Stage *stage, Error **reterr) {
        _cleanup_free_ char *package = NULL, *clients = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(membership_done) Membership membership = {};
        _cleanup_json_ json_t *scan = NULL;
        int r;

        r = membership_parse(c->request.generate.membership, &membership, reterr);
        if (r < 0)
                return r;
        (void) (stage_path(stage, DH_CLIENT_DIR, &clients, NULL) < 0); /* complete_package() reports that */
        r = planted_scan(stage->copies, clients, &scan);
        if (r < 0)
                return r;
        r = generate_in_stage(c, stage, reterr);
        if (r < 0)
                return r;

        r = complete_package(stage, scan, &membership, &package, &why);
        if (r < 0) {
                package_log_listing(package, &(EventContext){ .job = c->job, .step = c->step });
                return fail(reterr, r, "config_generator.sh succeeded, but its package cannot be completed: %s",
                            CAUSE(why, r));
        }
        return keep_package(c, package, reterr);
}

int generate_run(const Call *c, json_t **ret, Error **reterr) {
        int r = stage_run(c, make_package, STAGE_KEEP, reterr);

        return r < 0 ? r : 0;
}
