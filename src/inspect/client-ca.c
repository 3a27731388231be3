/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-ca.h"

#include "basic/names.h"
#include "deephaven/installer.h"
#include "deephaven/package-check.h"
#include "deephaven/tls/package-ca.h"
#include "deephaven/tls/package-tls.h"
#include "installation.h"
#include "restart-need.h"

/* Only root can create files in this directory. */
#define COPIED_CA "/run/dh-etcd-cacert"

/* ---- the question ---- */

static void append_chain(char ***list, const Certificates *chain) {
        _cleanup_free_ char *pem = certificates_format(chain);

        if (chain->n > 0)
                strv_append_once(list, pem);
}

static bool took_part(const ViewHost *h, const ClusterChange *change) {
        return streq(change->host, h->address) || strv_contains(change->hosts, h->address);
}

/* A former member may still have the package of an earlier first phase. */
static bool took_part_in_first_phase(const View *v) {
        const ViewHost *own = view_this_host(v);

        FOREACH_ITEM (change, v, changes)
                if (own && change->reason == RESTART_COMING_CA)
                        return took_part(own, change);
        return false;
}

static char **list_coming_chains(void) {
        _cleanup_(package_tls_done) PackageTls tls = {};
        char **chains = NULL;

        if (package_tls_read_file(UNFINISHED_PACKAGE, &tls, NULL) < 0)
                return NULL;

        FOREACH_ITEM (node, &tls, nodes)
                append_chain(&chains, &node->client);
        if (chains)
                return chains;

        /* The layout of the package's server half is not documented. If the members' certificates were not found in it,
         * a host has to trust everything that the package's clients trust. */
        for (size_t i = 0; i < tls.servers.n; i++)
                append_chain(&chains, &(Certificates){ tls.servers.items + i, 1 });
        return chains;
}

static char **list_serving_chains(const View *v) {
        char **chains = NULL;

        FOREACH_VIEW_HOST (h, v) {
                const TlsFacts *tls = view_member_tls(v, h);

                if (tls && tls->client.chain && *tls->client.chain)
                        strv_append_once(&chains, tls->client.chain);
        }
        return chains;
}

static char **list_packaged_clients(void) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        char **names = NULL;

        if (package_archive_read_file(DH_PACKAGE, &p, NULL) < 0)
                return NULL;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++) {
                _cleanup_free_ char *name = NULL;
                const char *below;

                if (!package_client_file(e))
                        continue;

                below = e->path + strlen(PACKAGE_CLIENT_PREFIX);
                name = xstrndup(below, strcspn(below, "/"));
                strv_append_once(&names, name);
        }
        return names;
}

static bool has_renewal(const View *v) {
        FOREACH_ITEM (change, v, changes)
                if (change->reason & RESTART_ANY_CA)
                        return true;
        return false;
}

void client_ca_prepare_request(const View *v, Pool **pool, DescribeDeephavenRequest *ret) {
        *ret = (DescribeDeephavenRequest){};
        if (!has_renewal(v))
                return;

        ret->serving = pool_take_strv(pool, list_serving_chains(v));
        ret->packaged = pool_take_strv(pool, list_packaged_clients());
        if (took_part_in_first_phase(v))
                ret->coming = pool_take_strv(pool, list_coming_chains());
}

/* ---- the update ---- */

void client_update_done(ClientUpdate *update) {
        free(update->copy);
        free(update->install);
}

static char *make_root_upload(const char *host) {
        return format("ssh root@%s 'cat >" COPIED_CA "'", shell_word(host, "HOST"));
}

/* Root often cannot log in to a node, but the installer's user has to, with sudo. Returns NULL if this host has no
 * installer that knows the node. */
static char *make_installer_upload(const char *host) {
        _cleanup_free_ char *dir = find_installer_dir();
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(installer_done) Installer i = {};
        const char *route, *user;
        const CnfNode *node;

        if (!host || !dir || installer_find(dir, &i, NULL) < 0 ||
            cluster_cnf_nodes(i.cnf, &cnf_system_resolver, &nodes) < 0)
                return NULL;

        node = cnf_nodes_find(nodes, host);
        if (!node)
                return NULL;

        route = node->route ?: host;
        if (!node->route && node->spellings)
                route = node->spellings[0];
        user = installer_user_setting(&i, "DH_SSH_USER") ?: i.user;
        if (i.uid == 0 && streq(user, "root"))
                return make_root_upload(route);

        return format("sudo -u %s ssh %s@%s \"sudo sh -c 'cat >" COPIED_CA "'\"", SHELL_USER(i.user, "USER"),
                      SHELL_USER(user, "USER"), shell_word(route, "HOST"));
}

static char *make_copy_command(const PackageCa *ca, const char *host, bool from_here) {
        _cleanup_free_ char *upload = from_here ? make_installer_upload(host) : NULL;

        if (!upload)
                upload = make_root_upload(host);
        return format("tar -xOf " DH_PACKAGE " %s | %s", shell_word(ca->entry, "CACERT"), upload);
}

/* The checksum rejects a copy that is missing, incomplete or left from an earlier renewal. The certificates are
 * appended, so those of the site stay. "sed -i" replaces each file atomically and keeps its owner and mode. It does not
 * write through a link, which may lead to a member's certificate or to the CA bundle of the system. */
static char *make_install_command(const PackageCa *ca) {
        const char *name = is_cacert_name(ca->name) ? ca->name : "cacert";

        return format("echo '%s " COPIED_CA "' | sha256sum --check && cd " DH_CLIENT_DIR " && sed -i '$r " COPIED_CA
                      "' ./*/%s && sync ./*/%s ./*/",
                      shell_word(ca->digest, "SHA256"), name, name);
}

ClientUpdate client_update_from_here(const char *host) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        const PackageCa *ca = package_ca_find(DH_PACKAGE, &pool);

        if (!ca)
                return (ClientUpdate){};
        return (ClientUpdate){ NULL, make_copy_command(ca, host, /* from_here= */ true), make_install_command(ca) };
}

/* A renewal replaces the package only on the members and on the host that runs it. */
static bool own_package_has_ca(const View *v, const ClusterChange *renewal) {
        const ViewHost *own = view_this_host(v);

        if (!own || node_missed_ca(v, &own->deephaven))
                return false;
        return view_member_at(v, own->address) || (renewal && took_part(own, renewal));
}

ClientUpdate client_update_find(const View *v, const DeephavenFacts *node) {
        const ViewHost *source = NULL;
        const PackageCa *ca;

        FOREACH_VIEW_HOST (h, v) {
                if (!h->deephaven.package_ca || !view_member_at(v, h->address) || node_missed_ca(v, &h->deephaven))
                        continue;
                if (!source || h->this_host)
                        source = h;
        }

        /* For the summary of a job, the members are not asked about their packages. */
        if (!source && own_package_has_ca(v, node_missed_ca(v, node)))
                return client_update_from_here(node->host);
        if (!source)
                return (ClientUpdate){};

        ca = source->deephaven.package_ca;
        return (ClientUpdate){ source->address, make_copy_command(ca, node->host, source->this_host),
                               make_install_command(ca) };
}

void client_update_add_tasks(const ClientUpdate *update, const char *host, const char *why, Tasks *tasks) {
        if (!update->copy)
                return tasks_add_on(tasks, host, "clients", format("%s. " CLIENT_UPDATE_BY_HAND, why), NULL);

        tasks_add_on(tasks, update->source, "copy-ca",
                     format("%s. Copy the CA certificates there, with this command or in any other way", why),
                     xstrdup(update->copy));
        tasks_add_on(tasks, host, "clients",
                     format("Add them to the cacert of each client directory on %s", host ?: "each of those hosts"),
                     xstrdup(update->install));
}

char *client_ca_describe_lacking(const DeephavenFacts *node, const ClusterChange *change) {
        const CaCheck *check = node_ca_check(node, change);
        _cleanup_free_ char *names = NULL;

        if (!check)
                return xstrdup("the client files");

        names = strv_join_first(check->lacking);
        return format("the client files of %s", names);
}
