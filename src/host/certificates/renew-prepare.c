/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Pairs each certificate of this host with its successor in the delivered package. The layout of the package's server
 * half is not documented, so the vendor's packager unpacks it on copies, and its config.yaml names the files. */

#include "renew.h"

#include <time.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "deephaven/tls/losses.h"
#include "deephaven/tls/package-tls.h"
#include "host/clients/client-folder.h"
#include "host/edit-config.h"
#include "host/scripts/script.h"
#include "key-pair.h"
#include "protocol/method-files.h"

#define CLOCK_MARGIN_SECONDS 5

/* clang-format off */
/* A whole membership has a key "clients" too, so only its members stand in the file. */
DECLARE_RECORD_PART(MembershipRecord, renewal_members);
DEFINE_RECORD(MembershipRecord, renewal_members,
        FIELD_LIST(members, node_record));

DEFINE_RECORD(Renewal, renewal,
        FIELD_LIST(member, key_pair),
        FIELD_LIST(clients, key_pair),
        FIELD_RECORD(before, renewal_members, .flat = true),
        FIELD(superseded),
        FIELD_RECORD(answer, renew_answer));
/* clang-format on */

static char *renewal_path(const Call *c) {
        return format("%s/" PACKAGE_FOLDER "/renewal.json", c->dir);
}

int renewal_find(const Call *c, Renewal *ret, Error **reterr) {
        _cleanup_free_ char *path = renewal_path(c);

        return renewal_load(path, ret, reterr);
}

/* ---- the member ---- */

static int point_to_copy(const Stage *s, char **path, Error **reterr) {
        char *copy;
        int r;

        if (!*path)
                return 0;

        r = stage_path(s, *path, &copy, reterr);
        if (r < 0)
                return r;

        free(*path);
        *path = copy;
        return 0;
}

static int point_to_copies(const Stage *s, ConfigYaml *c, Error **reterr) {
        char **paths[] = { &c->client.cert_file, &c->client.key_file, &c->client.trusted_ca_file,
                           &c->peer.cert_file,   &c->peer.key_file,   &c->peer.trusted_ca_file };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                int r = point_to_copy(s, paths[i], reterr);

                if (r == -EXDEV)
                        return fail_prefix(reterr, r,
                                           "only certificates that config_generator.sh has installed are replaced");
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Reads the copy of config.yaml. The paths of its certificates and keys become those of their copies. */
static int read_staged_config(const Stage *s, ConfigYaml **ret, Error **reterr) {
        int r;

        r = stage_read_config(s, ret, reterr);
        if (r < 0)
                return r;

        return point_to_copies(s, *ret, reterr);
}

/* *ret stays empty for a port with auto-tls. */
static int open_port(const Stage *s, const ConfigYaml *c, const ConfigTls *port, Pool **pool, KeyPair *ret,
                     Error **reterr) {
        bool trusted =
                streq(port->cert_file, c->peer.trusted_ca_file) || streq(port->cert_file, c->client.trusted_ca_file);
        int r;

        if (!port->cert_file || !port->key_file)
                return 0;

        r = key_pair_open(s, port->cert_file, port->key_file, pool, ret, reterr);
        if (r < 0)
                return r;

        ret->trusted = trusted;
        return 0;
}

static int complete_port(KeyPair *pair, const ConfigTls *port, Pool **pool, Error **reterr) {
        _cleanup_(free_secretp) char *cert = NULL, *key = NULL;
        _cleanup_certificates_ Certificates chain = {};
        time_t soon = time(NULL) + CLOCK_MARGIN_SECONDS;
        int r;

        if (!pair->cert)
                return 0;
        if (!port->cert_file || !port->key_file)
                return fail(reterr, -ENOKEY, "the package has no replacement for %s", pair->cert);

        r = read_pem_copy(port->cert_file, &cert, reterr);
        if (r < 0)
                return r;

        r = read_pem_copy(port->key_file, &key, reterr);
        if (r < 0)
                return r;

        r = key_pair_set_new(pair, cert, key, pool, reterr);
        if (r < 0)
                return r;

        r = certificates_parse(cert, &chain, reterr);
        if (r < 0)
                return r;
        if (X509_cmp_time(X509_get0_notBefore(chain.items[0]), &soon) > 0)
                return fail(reterr, -ETIME, "the new certificate is not valid yet by this host's clock",
                            advise_text("Set the clocks"), advise("For details, run", "timedatectl"));
        return 0;
}

static bool is_same(const KeyPair *a, const KeyPair *b) {
        return streq(a->cert, b->cert) && streq(a->key, b->key) && streq(a->new_cert, b->new_cert) &&
               streq(a->new_key, b->new_key);
}

static int add_member_pairs(Renewal *renewal, const KeyPair *client, const KeyPair *peer, Error **reterr) {
        if (!client->cert)
                return fail(reterr, -ENOKEY, "%s names no cert-file and key-file for clients", DH_ETCD_CONFIG);

        renewal->member[renewal->n_member++] = *client;
        if (!peer->cert || is_same(client, peer))
                return 0;
        if (streq(client->cert, peer->cert) || streq(client->key, peer->key))
                return fail(reterr, -EUCLEAN,
                            "both ports use %s, but config_generator.sh generates a certificate for each", peer->key,
                            advise_text("Give the peer port its own copies of the certificate and key in %s",
                                        DH_ETCD_CONFIG));

        renewal->member[renewal->n_member++] = *peer;
        return 0;
}

static int check_authorities(const ClientFolders *folders, const KeyPair *pair, Error **reterr) {
        _cleanup_certificates_ Certificates old = {}, new = {};
        int r;

        r = certificates_parse(pair->old, &old, reterr);
        if (r < 0)
                return r;

        r = certificates_parse(pair->new_cert, &new, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < folders->n; i++) {
                const ClientFile *authority = &folders->items[i].authority;

                if (authority->text && chain_has_authority(&old, authority->text) &&
                    !chain_has_authority(&new, authority->text))
                        return fail(
                                reterr, -EKEYREJECTED,
                                "the new certificate is not valid for the name in %s, so that client would be locked "
                                "out",
                                authority->path,
                                advise_text("Make config_generator.sh put that name into the servers' certificates"));
        }
        return 0;
}

static int prepare_member(const Call *c, const Stage *s, const ClientFolders *folders, Renewal *renewal,
                          Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *old = NULL, *new = NULL;
        KeyPair client = {}, peer = {};
        Pool **pool = &renewal->pool;
        const TlsFacts *tls;
        int r;

        r = read_staged_config(s, &old, reterr);
        if (r < 0)
                return r;

        r = open_port(s, old, &old->client, pool, &client, reterr);
        if (r < 0)
                return r;

        r = open_port(s, old, &old->peer, pool, &peer, reterr);
        if (r < 0)
                return r;

        r = script_run_packager(c, s, "unpackage-server", c->request.renew.number, reterr);
        if (r < 0)
                return r;

        r = read_staged_config(s, &new, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "after config_packager.sh");

        r = complete_port(&client, &new->client, pool, reterr);
        if (r < 0)
                return r;

        r = complete_port(&peer, &new->peer, pool, reterr);
        if (r < 0)
                return r;

        r = add_member_pairs(renewal, &client, &peer, reterr);
        if (r < 0)
                return r;

        r = check_authorities(folders, &client, reterr);
        if (r < 0)
                return r;

        if (!peer.cert) /* the member keeps auto-tls */
                free(TAKE_PTR(new->peer.cert_file));
        tls = member_tls_describe(new, /* ca_file= */ NULL, pool);

        renewal->answer.tls = pool_take_json(pool, tls_facts_write(tls));
        return 0;
}

/* ---- the clients ---- */

static bool members_accept(const Membership *m, const Certificates *chain) {
        for (size_t i = 0; i < m->n_nodes; i++)
                if (certificates_find_anchor(&m->nodes[i].tls.client.trust, chain))
                        return true;
        return false;
}

static bool is_successor(const char *text, X509 *old, bool any_issuer) {
        _cleanup_certificates_ Certificates chain = {};

        return certificates_parse(text, &chain, NULL) >= 0 && chain.n > 0 &&
               X509_NAME_cmp(X509_get_subject_name(chain.items[0]), X509_get_subject_name(old)) == 0 &&
               (any_issuer || X509_NAME_cmp(X509_get_issuer_name(chain.items[0]), X509_get_issuer_name(old)) == 0);
}

/* "…/cert.pem" has its key in "…/key.pem". */
static const PackageEntry *key_beside(const PackageArchive *p, const PackageEntry *cert) {
        const char *name = package_client_file(cert);
        _cleanup_free_ char *path = format("%.*skey%s", (int) (name - cert->path), cert->path, name + strlen("cert"));

        for (size_t i = 0; i < p->n; i++)
                if (streq(p->entries[i].path, path))
                        return package_entry_follow(p, p->entries + i);
        return NULL;
}

/* A folder belongs to another account. It gets a user's new key only if it has one that etcd accepts for that user. */
static bool find_successor(const Call *c, const PackageArchive *p, const Membership *m, Pool **pool, KeyPair *pair) {
        _cleanup_certificates_ Certificates old = {};

        if (certificates_parse(pair->old, &old, NULL) < 0 || !members_accept(m, &old))
                return false;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++) {
                const char *name = package_client_file(e);
                const PackageEntry *cert, *key;

                if (!streq(name, "cert") && !streq(name, "cert.pem"))
                        continue;

                cert = package_entry_follow(p, e);
                key = key_beside(p, e);
                if (cert && key && is_successor(cert->data, old.items[0], c->request.renew.any_issuer))
                        return key_pair_set_new(pair, cert->data, key->data, pool, NULL) >= 0;
        }
        return false;
}

/* Returns -ENOENT if the folder has no certificate of that name. */
static int open_folder(const Stage *s, const char *folder, const char *suffix, Pool **pool, KeyPair *ret) {
        _cleanup_free_ char *cert = format("%s/%s/cert%s", DH_CLIENT_DIR, folder, suffix),
                            *key = format("%s/%s/key%s", DH_CLIENT_DIR, folder, suffix), *cert_copy = NULL,
                            *key_copy = NULL;
        int r;

        r = stage_path_of_account(s, cert, &cert_copy, NULL);
        if (r < 0)
                return r;

        r = stage_path_of_account(s, key, &key_copy, NULL);
        if (r < 0)
                return r;

        return key_pair_open(s, cert_copy, key_copy, pool, ret, NULL);
}

/* Returns whether the folder has a certificate that is not renewed. */
static bool prepare_folder(const Call *c, const Stage *s, const PackageArchive *p, const Membership *m,
                           const char *folder, Renewal *renewal) {
        KeyPair pair = {};
        int r;

        r = open_folder(s, folder, "", &renewal->pool, &pair);
        if (r == -ENOENT)
                r = open_folder(s, folder, ".pem", &renewal->pool, &pair);
        if (r == -ENOENT)
                return false;
        if (r < 0 || !text_is_utf8(pair.cert) || !text_is_utf8(pair.key))
                return true;

        FOREACH_ITEM (other, renewal, clients)
                if (streq(other->cert, pair.cert))
                        return false; /* folders share the files by links */
        FOREACH_ITEM (other, renewal, clients)
                if (streq(other->key, pair.key))
                        return true;
        if (!find_successor(c, p, m, &renewal->pool, &pair))
                return true;

        renewal->clients[renewal->n_clients++] = pair;
        return false;
}

static int prepare_clients(const Call *c, const Stage *s, const ClientFolders *folders, Renewal *renewal,
                           Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        _cleanup_(membership_done) Membership membership = {};
        _cleanup_free_ char *path = call_package_path(c);
        char **kept = pool_calloc(&renewal->pool, folders->n + 1, sizeof(char *));
        int r;

        renewal->answer.kept = kept;
        renewal->clients = pool_calloc(&renewal->pool, folders->n, sizeof(KeyPair));

        r = package_archive_read_file(path, &package, reterr);
        if (r < 0)
                return r;

        r = membership_parse(c->request.renew.membership, &membership, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < folders->n; i++)
                if (prepare_folder(c, s, package, &membership, folders->items[i].name, renewal) &&
                    text_is_utf8(folders->items[i].name))
                        *kept++ = folders->items[i].name;
        return 0;
}

/* A client's certificate is among the pairs only if a member's CA has issued it, so its names may be shown. */
static int list_losses(Renewal *renewal, Error **reterr) {
        size_t n = renewal->n_member + renewal->n_clients;
        char **losses = pool_calloc(&renewal->pool, n + 1, sizeof(char *));

        renewal->answer.losses = losses;

        for (size_t i = 0; i < n; i++) {
                const KeyPair *pair =
                        i < renewal->n_member ? renewal->member + i : renewal->clients + (i - renewal->n_member);
                _cleanup_free_ char *lost = NULL;
                int r;

                r = certificate_losses(pair->old, pair->new_cert, &lost, reterr);
                if (r < 0)
                        return r;

                if (lost)
                        *losses++ = pool_format(&renewal->pool, "%s (%s)", pair->cert, lost);
        }

        return 0;
}

int renewal_prepare(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_(renewal_done) Renewal renewal = {};
        _cleanup_(client_folders_done) ClientFolders folders = {};
        _cleanup_free_ char *path = renewal_path(c), *own = package_tls_list_member_trust(DH_PACKAGE);
        int r;

        renewal.superseded = pool_format(&renewal.pool, "%s%s", own ?: "", c->request.renew.superseded ?: "");
        renewal.before.members = c->request.renew.membership->members;
        renewal.before.n_members = c->request.renew.membership->n_members;
        renewal.member = pool_calloc(&renewal.pool, 2, sizeof(KeyPair)); /* one for each port */

        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;

        r = prepare_clients(c, s, &folders, &renewal, reterr); /* it checks the package, before the packager sees it */
        if (r < 0)
                return r;

        r = c->request.renew.number ? prepare_member(c, s, &folders, &renewal, reterr) : 0;
        if (r < 0)
                return r;

        r = list_losses(&renewal, reterr);
        if (r < 0)
                return r;

        return renewal_save(path, &renewal, reterr);
}
