/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-update.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "endpoints.h"

static PackageEntry *client_entry(const PackageArchive *p, size_t index, const char *name) {
        if (!streq(package_client_file(p->entries + index), name))
                return NULL;
        return package_entry_follow(p, p->entries + index);
}

char *package_separator(const PackageArchive *p) {
        for (size_t i = 0; p && i < p->n; i++) {
                const PackageEntry *e = client_entry(p, i, "endpoints");

                if (e)
                        return endpoints_separator(e->data) ?: xstrdup("\n");
        }
        return xstrdup("\n");
}

/* Returns 1 if the entry had another content. */
static int set_text(PackageEntry *e, const char *text) {
        if (streq(e->data, text))
                return 0;
        package_entry_set_data(e, text, strlen(text));
        return 1;
}

static int update_endpoints(PackageEntry *e, const Membership *m) {
        _cleanup_free_ char *text = membership_edit_endpoints(m, e->data, /* renew= */ true, "\n");

        return set_text(e, text);
}

static int edit_trust(const char *text, unsigned roles, const Membership *m, char **ret, Error **reterr) {
        _cleanup_(trust_edit_done) TrustEdit edit = {};
        TrustChanges changes;
        int r;

        r = membership_trust_edit(m, roles, &edit);
        if (r < 0)
                return r;
        return trust_edit_apply(&edit, text, ret, &changes, reterr);
}

static int update_trust(PackageEntry *e, unsigned roles, const Membership *m, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        int r;

        r = edit_trust(e->data, roles, m, &text, reterr);
        if (r < 0)
                return r;
        r = set_text(e, text);
        explicit_bzero(text, strlen(text)); /* a key may stand beside the certificates */
        return r;
}

/* Edits a cacert that is a link to a member's own certificate. If it has to change, it becomes a file with the
 * target's owner and mode. Only certificates are copied, because the target may also hold the member's key. */
static int update_linked_trust(PackageEntry *link, const PackageEntry *target, const Membership *m, Error **reterr) {
        _cleanup_certificates_ Certificates trusted = {};
        _cleanup_free_ char *before = NULL, *after = NULL;
        int r;

        r = certificates_parse(target->data, &trusted, reterr);
        if (r < 0)
                return r;

        before = certificates_format(&trusted);
        r = edit_trust(before, TRUST_SERVERS, m, &after, reterr);
        if (r < 0)
                return r;
        if (streq(before, after))
                return 0;

        package_entry_make_file(link, target);
        package_entry_set_data(link, after, strlen(after));
        return 1;
}

static bool has_left(const Membership *m, const char *address) {
        for (size_t i = 0; i < m->n_nodes; i++)
                if (m->nodes[i].left && streq(m->nodes[i].address, address))
                        return true;
        return false;
}

static int update_initial_cluster(PackageEntry *e, const Membership *m, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_free_ char *cluster = NULL, *text = NULL;
        _cleanup_strv_ char **kept = NULL;
        bool any_left = false;
        char *rest;
        size_t size;
        int r;

        r = config_yaml_parse(e->data, e->size, &c, reterr);
        if (r < 0)
                return r;
        rest = c->initial_cluster;
        for (char *entry; (entry = strsep(&rest, ","));) {
                const char *equals = strchr(entry, '=');
                char address[ADDRESS_MAX];
                uint16_t port;

                if (equals && address_from_url(equals + 1, address, &port) >= 0 && has_left(m, address))
                        any_left = true;
                else
                        strv_append(&kept, entry);
        }
        if (!any_left || !kept)
                return 0;

        cluster = strv_join(kept, ",");
        r = config_yaml_edit(e->data, e->size, &(ConfigEdit){ .key = "initial-cluster", .value = cluster }, 1, &text,
                             &size, reterr);
        if (r < 0)
                return r;
        return set_text(e, text);
}

/* Returns a node's part of the package: the folder of its config.yaml if nobody else needs that, else the file. */
static char *part_of_node(const PackageArchive *p, const PackageTls *tls, const PackageNode *node) {
        const char *config = p->entries[node->config].path;
        _cleanup_free_ char *folder = xstrndup(config, (size_t) (strrchr(config, '/') - config));

        for (size_t i = 0; i < tls->n_nodes; i++)
                if (tls->nodes + i != node && path_is_below(p->entries[tls->nodes[i].config].path, folder))
                        return xstrdup(config);
        for (size_t i = 0; i < p->n; i++) {
                const PackageEntry *e = p->entries + i, *target = package_entry_follow(p, e);

                if (path_is_below(e->path, folder) ? package_client_file(e) != NULL
                                                   : target && path_is_below(target->path, folder))
                        return xstrdup(config);
        }
        return TAKE_PTR(folder);
}

int package_update(PackageArchive *p, const Membership *m, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls tls = {};
        _cleanup_strv_ char **gone = NULL;
        int changed = 0, r;

        r = package_tls_read(p, &tls, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < p->n; i++) {
                PackageEntry *e = p->entries + i, *endpoints = client_entry(p, i, "endpoints");

                if (endpoints)
                        r = update_endpoints(endpoints, m);
                else if (tls.roles[i] == 0)
                        continue;
                else if (package_entry_is_file(e))
                        r = update_trust(e, tls.roles[i], m, reterr);
                else
                        r = update_linked_trust(e, package_entry_follow(p, e), m, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "entry '%s'", e->path);
                changed |= r;
        }

        for (size_t i = 0; i < tls.n_nodes; i++) {
                PackageEntry *config = p->entries + tls.nodes[i].config;
                _cleanup_free_ char *part = NULL;

                if (has_left(m, tls.nodes[i].address)) {
                        part = part_of_node(p, &tls, tls.nodes + i);
                        strv_append(&gone, part);
                        continue;
                }
                r = update_initial_cluster(config, m, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "entry '%s'", config->path);
                changed |= r;
        }
        STRV_FOREACH (part, gone)
                package_archive_remove(p, *part);
        return changed || gone;
}

int package_check_authority(const PackageArchive *p, const PackageTls *tls, const Membership *m, Error **reterr) {
        for (size_t i = 0; i < p->n; i++) {
                const PackageEntry *authority = client_entry(p, i, "authority");

                for (size_t k = 0; authority && k < m->n_nodes; k++) {
                        const Node *node = m->nodes + k;
                        const PackageNode *packed = package_tls_find(tls, node->address);
                        const Certificates *chain = node->joins && packed ? &packed->client : &node->tls.client.chain;

                        if (chain->n == 0 || chain_has_authority(chain, authority->data))
                                continue;
                        return fail(
                                reterr, -EKEYREJECTED,
                                "its clients have the authority '%s', and the certificate of %s is not valid for that "
                                "name, so the clients of a new node could not use that member",
                                SHORT(authority->data), node->address,
                                advise_text(
                                        "Make config_generator.sh use the name that the members' certificates have"));
                }
        }
        return 0;
}
