/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-tls.h"

#include <limits.h>
#include <openssl/x509v3.h>

#include "basic/error.h"
#include "deephaven/package-check.h"
#include "deephaven/package-config.h"

#define LINKS_MAX 8U
#define NODES_MAX 64U

void package_tls_done(PackageTls *t) {
        for (size_t i = 0; i < t->n_nodes; i++) {
                certificates_done(&t->nodes[i].client);
                certificates_done(&t->nodes[i].peer);
        }
        free(t->nodes);
        free(t->roles);
        certificates_done(&t->servers);
        certificates_done(&t->peers);
        certificates_done(&t->users);
}

const PackageNode *package_tls_find(const PackageTls *t, const char *address) {
        for (size_t i = 0; i < t->n_nodes; i++)
                if (streq(t->nodes[i].address, address))
                        return t->nodes + i;
        return NULL;
}

const char *package_client_file(const PackageEntry *e) {
        return strncmp(e->path, PACKAGE_CLIENT_PREFIX, strlen(PACKAGE_CLIENT_PREFIX)) == 0 ? basename(e->path) : NULL;
}

/* package_check_entry() has made sure that ".." only leads a target, and stays inside the package. */
static PackageEntry *link_target(const PackageArchive *p, const PackageEntry *link) {
        const char *target = archive_entry_symlink(link->metadata);
        char path[PATH_MAX];
        size_t n = (size_t) (basename(link->path) - link->path);

        if (!target || *target == '/' || n + strlen(target) >= sizeof(path))
                return NULL;
        for (;;) {
                if (strncmp(target, "./", 2) == 0)
                        target += 2;
                else if (strncmp(target, "../", 3) == 0 && n > 0) {
                        target += 3;
                        for (n--; n > 0 && link->path[n - 1] != '/';)
                                n--;
                } else
                        break;
        }
        strcpy(mempcpy(path, link->path, n), target);

        for (size_t i = 0; i < p->n; i++)
                if (streq(p->entries[i].path, path))
                        return p->entries + i;
        return NULL;
}

PackageEntry *package_entry_follow(const PackageArchive *p, const PackageEntry *e) {
        for (unsigned i = 0; e && i < LINKS_MAX; i++) {
                if (package_entry_is_file(e))
                        return p->entries + (e - p->entries);
                e = link_target(p, e);
        }
        return NULL;
}

bool package_entry_is_text(const PackageEntry *e) {
        return e && package_entry_is_file(e) && e->size <= PEM_SIZE_MAX && strlen(e->data) == e->size;
}

static size_t common_directories(const char *a, const char *b) {
        size_t count = 0;

        for (; *a && *a == *b; a++, b++)
                count += *a == '/';
        return count;
}

/* Returns the one file with the name of `path` that is nearest to the config.yaml that names it, or NULL. */
static PackageEntry *locate(const PackageArchive *p, const PackageEntry *config, const char *path) {
        const PackageEntry *best = NULL;
        PackageEntry *file;
        size_t nearest = 0;

        for (size_t i = 0; path && i < p->n; i++) {
                const PackageEntry *e = p->entries + i;
                size_t near = common_directories(e->path, config->path);

                if (package_client_file(e) || !streq(basename(e->path), basename(path)) || near < nearest)
                        continue;
                best = near > nearest ? e : NULL;
                nearest = near;
        }
        file = package_entry_follow(p, best);
        return package_entry_is_text(file) ? file : NULL;
}

static int read_chain(const PackageEntry *e, Certificates *ret, Error **reterr) {
        int r;

        if (!e)
                return 0;
        r = certificates_parse(e->data, ret, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "entry '%s'", e->path);
        return 0;
}

/* Gives the role to the file that config.yaml names, or adds it to *missing. */
static void assign_role(const PackageArchive *p, const PackageEntry *config, const char *path, TrustRole role,
                        PackageTls *t, unsigned *missing) {
        const PackageEntry *e = locate(p, config, path);

        if (e)
                t->roles[e - p->entries] |= role;
        else if (path)
                *missing |= role;
}

static int read_node(const PackageArchive *p, size_t index, const ConfigYaml *c, PackageTls *t, unsigned *missing,
                     Error **reterr) {
        const PackageEntry *config = p->entries + index;
        PackageNode *node;
        uint16_t port;
        int r;

        if (t->n_nodes == NODES_MAX)
                return fail(reterr, -E2BIG, "it has the configurations of more than %u members", NODES_MAX);

        assign_role(p, config, c->peer.trusted_ca_file, TRUST_PEERS, t, missing);
        assign_role(p, config, c->client.trusted_ca_file, TRUST_USERS, t, missing);

        node = t->nodes + t->n_nodes++;
        *node = (PackageNode){
                .config = index,
                .has_peer_certificate = c->peer.cert_file,
        };
        if (address_from_url(c->initial_advertise_peer_urls ?: "", node->address, &port) < 0)
                node->address[0] = '\0';
        r = read_chain(locate(p, config, c->client.cert_file), &node->client, reterr);
        if (r < 0)
                return r;
        return read_chain(locate(p, config, c->peer.cert_file), &node->peer, reterr);
}

/* ---- a member's own certificate ---- */

/* The names, without directories, that the configurations of the package give to their files. */
typedef struct FileNames {
        char **certificates, **trusted;
} FileNames;

static void file_names_done(FileNames *names) {
        strv_free(names->certificates);
        strv_free(names->trusted);
}

static void add_file_names(const ConfigTls *port, FileNames *names) {
        if (port->cert_file)
                strv_append_once(&names->certificates, basename(port->cert_file));
        if (port->trusted_ca_file)
                strv_append_once(&names->trusted, basename(port->trusted_ca_file));
}

/* Returns whether a file with a private key is in the same directory, and has the same name up to its first dot. */
static bool has_key_beside(const PackageArchive *p, const PackageEntry *certificate) {
        const char *name = basename(certificate->path);
        size_t stem = (size_t) (name - certificate->path) + strcspn(name, ".");

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++)
                if (strncmp(e->path, certificate->path, stem) == 0 && (e->path[stem] == '.' || e->path[stem] == '\0') &&
                    package_entry_is_text(e) && strstr(e->data, "PRIVATE KEY"))
                        return true;
        return false;
}

static bool begins_with_server_certificate(const char *text) {
        _cleanup_certificates_ Certificates list = {};

        return certificates_parse(text, &list, NULL) >= 0 && list.n > 0 &&
               X509_get_ext_by_NID(list.items[0], NID_subject_alt_name, -1) >= 0;
}

/* A self-signed certificate with CA:TRUE looks like a bundle of CAs, but etcd would send everything that is appended
 * to its file. If the packager renames the file, or writes config.yaml itself, the key and the names tell. */
static bool is_own_certificate(const PackageArchive *p, const PackageEntry *e, const FileNames *names) {
        if (strv_contains(names->trusted, basename(e->path)))
                return false;
        if (strv_contains(names->certificates, basename(e->path)))
                return true;
        return has_key_beside(p, e) && begins_with_server_certificate(e->data);
}

/* ---- the whole package ---- */

static int read_trusted(const PackageEntry *e, unsigned roles, PackageTls *t, Error **reterr) {
        int r;

        if (roles & TRUST_SERVERS) {
                r = certificates_parse(e->data, &t->servers, reterr);
                if (r < 0)
                        return r;
        }
        if (roles & TRUST_PEERS) {
                r = trust_parse_unmarked(e->data, &t->peers, reterr);
                if (r < 0)
                        return r;
        }
        return roles & TRUST_USERS ? trust_parse_unmarked(e->data, &t->users, reterr) : 0;
}

/* Gives TRUST_SERVERS to each client's cacert, and returns whether there is one. A link passes the role on to its
 * target, unless that is a member's own certificate, which must not be edited. */
static bool assign_cacerts(const PackageArchive *p, const FileNames *names, PackageTls *t) {
        bool found = false;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++) {
                const PackageEntry *file;

                if (!is_cacert_name(package_client_file(e)))
                        continue;
                file = package_entry_follow(p, e);
                if (!package_entry_is_text(file))
                        continue;

                t->roles[(is_own_certificate(p, file, names) ? e : file) - p->entries] |= TRUST_SERVERS;
                found = true;
        }
        return found;
}

/* `missing` has the roles whose files were not found by name. The packager renames files, so the content has to
 * tell. */
static int read_trust_files(const PackageArchive *p, unsigned missing, const FileNames *names, PackageTls *t,
                            Error **reterr) {
        const PackageEntry *previous = NULL;
        unsigned previous_roles = 0;

        for (size_t i = 0; i < p->n; i++) {
                const PackageEntry *e = p->entries + i, *file;
                unsigned guessed = missing & (package_client_file(e) ? TRUST_SERVERS : TRUST_PEERS | TRUST_USERS),
                         roles;
                int r;

                if (guessed != 0 && (!package_entry_is_text(e) || !trust_is_bundle(e->data)))
                        guessed = 0;

                /* The packager may assemble a trust list from the members' own certificates, so these are read too. */
                roles = t->roles[i] | guessed;
                if (guessed != 0 && !is_own_certificate(p, e, names))
                        t->roles[i] = roles;

                if (roles == 0)
                        continue;

                /* Parsing is slow, and most of these files are copies of one. */
                file = package_entry_follow(p, e);
                if (previous && previous_roles == roles && streq(previous->data, file->data))
                        continue;

                previous = file;
                previous_roles = roles;
                r = read_trusted(file, roles, t, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "entry '%s'", e->path);
        }
        return 0;
}

int package_tls_read(const PackageArchive *p, PackageTls *ret, Error **reterr) {
        _cleanup_(file_names_done) FileNames names = {};
        unsigned missing = 0;
        int r;

        ret->roles = xcalloc(p->n + 1, sizeof(unsigned));
        ret->nodes = xcalloc(NODES_MAX, sizeof(PackageNode));

        for (size_t i = 0; i < p->n; i++) {
                _cleanup_(config_yaml_freep) ConfigYaml *config = package_entry_read_config(p->entries + i);

                if (!config)
                        continue;
                add_file_names(&config->client, &names);
                add_file_names(&config->peer, &names);

                r = read_node(p, i, config, ret, &missing, reterr);
                if (r < 0)
                        return r;
        }

        if (!assign_cacerts(p, &names, ret))
                missing |= TRUST_SERVERS;
        if (ret->n_nodes == 0)
                missing |= TRUST_PEERS;

        return read_trust_files(p, missing, &names, ret, reterr);
}

int package_tls_read_file(const char *path, PackageTls *ret, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        int r;

        r = package_archive_read_file(path, &p, reterr);
        if (r < 0)
                return r;
        r = package_tls_read(p, ret, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);
        return 0;
}

char *package_tls_list_member_trust(const char *path) {
        _cleanup_(package_tls_done) PackageTls tls = {};
        _cleanup_certificates_ Certificates all = {};
        _cleanup_free_ char *text = NULL;

        if (package_tls_read_file(path, &tls, NULL) < 0 || certificates_add_all(&all, &tls.servers) < 0 ||
            certificates_add_all(&all, &tls.peers) < 0)
                return NULL;

        text = certificates_format(&all);
        return strlen(text) <= PEM_SIZE_MAX ? TAKE_PTR(text) : NULL;
}
