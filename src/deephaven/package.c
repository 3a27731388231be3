/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What we know of the package's contents, and the two changes we make to them. */

#include "package.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "clients/package-update.h"
#include "deephaven/yaml/config-yaml.h"
#include "package-archive.h"
#include "package-check.h"
#include "package-config.h"
#include "package-passwords.h"
#include "tls/package-tls.h"

PackageInfo *package_info_free(PackageInfo *p) {
        if (!p)
                return NULL;
        strv_free(p->nodes);
        strv_free(p->names);
        strv_free(p->configured);
        free(p->cluster_id);
        free(p);
        return NULL;
}

static int collect_nodes(const char *initial_cluster, PackageInfo *info, Error **reterr) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        int r;

        r = cluster_entries_parse(initial_cluster, &entries, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < entries->n; i++) {
                char address[ADDRESS_MAX];
                uint16_t port;

                r = address_from_url(entries->items[i].peer_url, address, &port);
                if (r < 0)
                        return fail(reterr, r, "'%s' in initial-cluster is not https://ADDRESS:PORT",
                                    entries->items[i].peer_url);
                strv_append(&info->nodes, address);
                strv_append(&info->names, entries->items[i].name);
        }

        return 0;
}

static bool begins_with(const char *list, const char *start) {
        size_t n = strlen(start);

        return strncmp(list, start, n) == 0 && (list[n] == ',' || list[n] == '\0');
}

/* A generator may give each node a list that ends with that node, so one list may be the beginning of another. *cluster
 * is the longest initial-cluster so far. */
static int take_config(ConfigYaml *c, PackageInfo *info, char **cluster, Error **reterr) {
        int r;

        if (c->name)
                strv_append(&info->configured, c->name);
        if (!c->initial_cluster)
                return 0;

        if (*cluster && (!streq(info->cluster_id, c->initial_cluster_token) ||
                         (!begins_with(*cluster, c->initial_cluster) && !begins_with(c->initial_cluster, *cluster))))
                return fail(reterr, -EBADMSG,
                            "initial-cluster or its token differs from that of another config.yaml in the package");
        if (*cluster && begins_with(*cluster, c->initial_cluster))
                return 0;

        strv_free(TAKE_PTR(info->nodes));
        strv_free(TAKE_PTR(info->names));
        r = collect_nodes(c->initial_cluster, info, reterr);
        if (r < 0)
                return r;

        free(*cluster);
        *cluster = TAKE_PTR(c->initial_cluster);
        free(info->cluster_id);
        info->cluster_id = TAKE_PTR(c->initial_cluster_token);
        return 0;
}

static int collect_configs(const PackageArchive *p, PackageInfo *info, Error **reterr) {
        _cleanup_free_ char *cluster = NULL;

        info->nodes = xcalloc(1, sizeof(char *));
        info->names = xcalloc(1, sizeof(char *));
        info->configured = xcalloc(1, sizeof(char *));

        for (size_t i = 0; i < p->n; i++) {
                _cleanup_(config_yaml_freep) ConfigYaml *c = package_entry_read_config(p->entries + i);
                int r;

                if (!c)
                        continue;

                r = take_config(c, info, &cluster, reterr);
                if (r < 0)
                        return fail_prefix(reterr, -EBADMSG, "entry '%s'", p->entries[i].path);
        }

        return 0;
}

static int check_certificates_parse(const PackageArchive *p, Error **reterr) {
        const char *previous = NULL;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++) {
                _cleanup_certificates_ Certificates list = {};
                int r;

                /* Parsing is slow, and most files have no certificate or are one more copy of the CA. */
                if (!package_entry_is_file(e) || e->size > PEM_SIZE_MAX || !strstr(e->data, "CERTIFICATE") ||
                    streq(e->data, previous))
                        continue;
                r = certificates_parse(e->data, &list, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "entry '%s'", e->path);
                previous = e->data;
        }
        return 0;
}

static bool is_absolute_link(const PackageEntry *e) {
        const char *target = archive_entry_symlink(e->metadata);

        return target && *target == '/';
}

/* An absolute link in the server half may lead anywhere, so no link of a client may get there through it. */
static int check_client_links(const PackageArchive *p, Error **reterr) {
        bool any_absolute = false;

        for (size_t i = 0; i < p->n; i++)
                any_absolute = any_absolute || is_absolute_link(p->entries + i);

        for (const PackageEntry *e = p->entries; any_absolute && e < p->entries + p->n; e++)
                if (package_client_file(e) && archive_entry_symlink(e->metadata) && !is_absolute_link(e) &&
                    !package_entry_follow(p, e))
                        return fail(reterr, -EBADMSG,
                                    "entry '%s' is a symbolic link to a file that is not in the package", e->path);
        return 0;
}

int package_inspect(const char *path, PackageInfo **ret, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        _cleanup_(package_info_freep) PackageInfo *info = xcalloc(1, sizeof(PackageInfo));
        int r;

        r = package_archive_read_file(path, &p, reterr);
        if (r < 0)
                return r;

        if (p->n_dropped > 0) /* package_merge() leaves none */
                return fail(reterr, -EBADMSG, "%s: an entry is not inside " PACKAGE_TOP "/", path);

        r = check_client_links(p, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);

        r = collect_configs(p, info, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);
        r = check_certificates_parse(p, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);

        *ret = TAKE_PTR(info);
        return 0;
}

static int store_packed(const char *path, const PackageArchive *p, const char *packed, size_t size, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *again = NULL;
        int r;

        r = package_archive_read(packed, size, &again, reterr);
        if (r < 0)
                return r;
        if (!package_archive_equal(p, again))
                return fail(reterr, -EBADMSG, "it cannot be rewritten without loss; nothing was changed");

        r = replace_file_durable(path, packed, size);
        return r < 0 ? fail(reterr, r, "it cannot be replaced: %s", strerror(-r)) : 0;
}

int package_store(const char *path, const PackageArchive *p, Error **reterr) {
        _cleanup_free_ char *packed = NULL;
        size_t size;
        int r;

        r = package_archive_write(p, &packed, &size, reterr);
        if (r < 0)
                return r;

        r = store_packed(path, p, packed, size, reterr);
        explicit_bzero(packed, size);
        return r;
}

int package_merge(const char *path, const char *client_dir, const Membership *m, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        int passwords, bundles, r;

        r = package_archive_read_file(path, &p, reterr);
        if (r < 0)
                return r;
        passwords = package_keep_passwords(p, client_dir, reterr);
        if (passwords < 0)
                return passwords;
        bundles = package_update(p, m, reterr);
        if (bundles < 0)
                return fail_prefix(reterr, bundles, "%s", path);
        if (passwords == 0 && bundles == 0 && p->n_dropped == 0) {
                r = fsync_parent(path); /* an earlier call may have died before it */
                return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", path, strerror(-r)) : 0;
        }

        r = package_store(path, p, reterr);
        return r < 0 ? fail_prefix(reterr, r, "%s", path) : 1;
}

int package_copy(const char *from, const char *to, mode_t mode, Error **reterr) {
        _cleanup_free_ char *data = NULL;
        size_t size;
        int r;

        r = read_file(from, PACKAGE_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r < 0)
                return fail_to_read(reterr, r, from, PACKAGE_SIZE_MAX);

        r = write_file_durable(to, data, size, mode, (uid_t) -1, (gid_t) -1);
        explicit_bzero(data, size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", to, strerror(-r));
        return 0;
}
