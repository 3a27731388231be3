/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "configuration.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/untrusted-path.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "deephaven/package.h"
#include "deephaven/tls/package-tls.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/roots.h"
#include "proof.h"
#include "txn/snapshot.h"

static void list_members(const Work *w, BackupManifest *manifest) {
        BackupMember *members;
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                n++;
        members = pool_calloc(&manifest->pool, n, sizeof(BackupMember));

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_member(h))
                        members[manifest->n_members++] = (BackupMember){ .address = h->address,
                                                                         .name = h->name,
                                                                         .peer_url = h->peer_url,
                                                                         .client_url = h->client_url };
        manifest->members = members;
}

/* A host without a member has no settings. Nor has one whose settings name a file that cannot be read. */
static json_t *read_settings(Work *w) {
        _cleanup_(host_client_freep) HostClient *own = work_new_client(w, "this host", /* local= */ true);
        json_t *settings = NULL;

        if (host_settings(own, w->job, CALL_TIMEOUT, &settings, NULL) < 0)
                return NULL;
        return settings;
}

/* The files belong to other accounts. They are copied to where only root can reach them, and archived from there. */
static int copy_files(const char *to, Error **reterr) {
        _cleanup_strv_ char **roots = NULL;
        _cleanup_free_ char *cnf = NULL;
        int r;

        r = host_roots(&roots, reterr);
        if (r < 0)
                return r;
        if (untrusted_path_resolve(CNF_INSTALLED, &cnf, NULL) >= 0 && !strv_covers(roots, cnf))
                strv_append(&roots, cnf);

        r = remove_tree(to);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", to, strerror(-r));
        r = mkdir_durable(to, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", to, strerror(-r));
        return snapshot_copy_now(roots, to, reterr);
}

static int write_archive(const char *path, const BackupManifest *manifest, const char *copies, Error **reterr) {
        _cleanup_free_ char *package = NULL;
        size_t size = 0;
        int r;

        r = copy_files(copies, reterr);
        if (r < 0)
                return r;

        (void) (untrusted_path_read(DH_PACKAGE, PACKAGE_SIZE_MAX, &package, &size, NULL) < 0); /* then it has none */
        r = backup_write_configuration(path, manifest, size > 0 ? package : NULL, size, copies, reterr);
        if (package)
                explicit_bzero(package, size);
        return r;
}

int configuration_save(Work *w, const char *folder, const BackupDescription *about, uint64_t etcd_cluster_id,
                       Error **reterr) {
        _cleanup_free_ char *path = format("%s/" BACKUP_CONFIGURATION, folder), *copies = format("%s/copies", w->dir);
        _cleanup_(backup_manifest_done) BackupManifest manifest = {
                .dhetcd = DHETCD_VERSION,
                .usec = about->usec,
                .sha256 = about->sha256,
                .cluster_id = about->cluster_id,
                .sums = true,
        };
        int r;

        manifest.etcd_cluster_id = pool_format(&manifest.pool, "%" PRIx64, etcd_cluster_id);
        manifest.clients = pool_take_json(&manifest.pool, client_logins_read());
        manifest.settings = pool_take_json(&manifest.pool, read_settings(w));

        list_members(w, &manifest);

        r = write_archive(path, &manifest, copies, reterr);
        (void) (remove_tree(copies) < 0);
        return r;
}

/* The generator names each server etcd-N, by the number that the packager takes. */
unsigned configuration_node_number(const Backup *b, const char *address) {
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(package_tls_done) PackageTls tls = {};
        const PackageEntry *entry;
        const PackageNode *node;
        const char *dash;

        if (!b->package || package_archive_read(b->package, b->package_size, &package, NULL) < 0 ||
            package_tls_read(package, &tls, NULL) < 0)
                return 0;
        node = package_tls_find(&tls, address);
        if (!node)
                return 0;

        entry = package->entries + node->config;
        if (config_yaml_parse(entry->data, entry->size, &config, NULL) < 0 || !config->name)
                return 0;
        dash = strrchr(config->name, '-');
        return dash ? (unsigned) strtoul(dash + 1, NULL, 10) : 0;
}
