/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-edit.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "client-folder.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/clients/package-update.h"
#include "deephaven/package.h"
#include "host/edit-config.h"
#include "member-trust.h"

typedef struct Update {
        Membership membership;
        PackageArchive *delivered; /* NULL: the job has none */
        PackageTls tls;            /* of that package */
        TrustEdit trust;           /* for a cacert */
        char *separator;
        bool renew, check;
} Update;

static void update_done(Update *u) {
        membership_done(&u->membership);
        package_archive_free(u->delivered);
        package_tls_done(&u->tls);
        trust_edit_done(&u->trust);
        free(u->separator);
}

/* A new node's certificate is in the package before the node has it. Where it is not found, all that the package's
 * clients trust is trusted. */
static int trust_from_package(Update *u) {
        bool known = !u->renew || u->membership.certificates_known;
        int r;

        for (size_t i = 0; i < u->membership.n_nodes; i++) {
                const Node *node = u->membership.nodes + i;
                const PackageNode *packed = package_tls_find(&u->tls, node->address);

                if (!node->joins || node->tls.client.chain.n > 0)
                        continue;
                if (!packed || packed->client.n == 0) {
                        known = false;
                        continue;
                }
                r = trust_edit_add_chain(&u->trust, &packed->client);
                if (r < 0)
                        return r;
        }
        return certificates_add_all(known ? &u->trust.offers : &u->trust.add, &u->tls.servers);
}

static int update_prepare(const Call *c, const ConfigureRequest *request, Update *u, Error **reterr) {
        _cleanup_free_ char *path = NULL;
        int r;

        u->renew = request->renew;
        u->check = request->check;
        r = membership_parse(request->membership, &u->membership, reterr);
        if (r < 0)
                return r;
        r = membership_trust_edit(&u->membership, TRUST_SERVERS, &u->trust);
        if (r < 0)
                return r;

        if (request->clients) {
                path = call_package_path(c);
                r = package_archive_read_file(path, &u->delivered, reterr);
                if (r < 0)
                        return r;
                r = package_tls_read(u->delivered, &u->tls, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", path);
                r = trust_from_package(u);
                if (r < 0)
                        return r;
        }

        u->separator = package_separator(u->delivered);
        return 0;
}

/* ---- one folder ---- */

/* A folder is left alone if it has no endpoint, or if it is provably another cluster's: it lists no member, and its
 * cacert verifies none. */
static bool is_of_cluster(const Membership *m, const ClientFolder *f) {
        _cleanup_certificates_ Certificates trusted = {};
        _cleanup_strv_ char **urls = NULL;
        bool any_known = false;

        endpoints_split(f->endpoints.text ?: "", &urls);
        if (!urls)
                return false;
        if (membership_is_listed(m, f->endpoints.text))
                return true;

        for (size_t i = 0; i < f->n_cacerts; i++)
                (void) (certificates_parse(f->cacerts[i].text, &trusted, NULL) < 0); /* then what was read so far */
        for (size_t i = 0; i < m->n_nodes; i++) {
                if (certificates_find_anchor(&trusted, &m->nodes[i].tls.client.chain))
                        return true;
                any_known = any_known || m->nodes[i].tls.client.chain.n > 0;
        }
        return !any_known || trusted.n == 0;
}

/* The future content of a folder's files; NULL where a file stays as it is. */
typedef struct FolderEdit {
        char *endpoints;
        char *cacerts[CLIENT_CACERTS_MAX];
        TrustChanges changes[CLIENT_CACERTS_MAX];
} FolderEdit;

static void folder_edit_done(FolderEdit *e) {
        free(e->endpoints);
        for (size_t i = 0; i < CLIENT_CACERTS_MAX; i++)
                free(e->cacerts[i]);
}

static void edit_folder(const Update *u, const ClientFolder *f, FolderEdit *ret) {
        if (!is_of_cluster(&u->membership, f))
                return;

        ret->endpoints = membership_edit_endpoints(&u->membership, f->endpoints.text, u->renew, u->separator);

        /* A file that does not parse was broken before, and stays as it is. */
        for (size_t i = 0; i < f->n_cacerts; i++)
                if (f->cacerts[i].text)
                        (void) (trust_edit_apply(&u->trust, f->cacerts[i].text, ret->cacerts + i, ret->changes + i,
                                                 NULL) < 0);
}

static int write_edited(const Call *c, const Update *u, const ClientFile *f, const char *text, Error **reterr) {
        if (!text || streq(text, f->text))
                return 0;
        if (f->copy)
                return client_file_write(f, text, reterr);
        if (u->check)
                return fail(reterr, -EXDEV, "%s, so its client would not learn of the new node",
                            f->why ?: PLAIN(f->path), advise_text("Replace the link with a copy of the file"));
        call_event(c, EVENT_FILE_KEPT, LOG_WARNING, "A client directory is left unchanged: %s",
                   f->why ? f->why->text : f->path);
        return 0;
}

static int update_folder(const Call *c, const Update *u, const ClientFolder *f, Error **reterr) {
        _cleanup_(folder_edit_done) FolderEdit edit = {};
        int r;

        edit_folder(u, f, &edit);
        for (size_t i = 0; i < f->n_cacerts; i++) {
                if (!f->cacerts[i].copy && edit.changes[i].added == 0)
                        continue;
                r = write_edited(c, u, f->cacerts + i, edit.cacerts[i], reterr);
                if (r < 0)
                        return r;
        }
        return write_edited(c, u, &f->endpoints, edit.endpoints, reterr);
}

/* ---- the authority ---- */

static int check_authority(const ClientFolders *folders, const Membership *m, const PackageTls *package,
                           Error **reterr) {
        for (size_t i = 0; i < folders->n; i++) {
                const ClientFile *authority = &folders->items[i].authority;
                const char *invalid = NULL;
                bool works = false;

                for (size_t k = 0; authority->text && k < m->n_nodes; k++) {
                        const Node *node = m->nodes + k;
                        const PackageNode *packed = package_tls_find(package, node->address);

                        if (!node->joins)
                                works = works || chain_has_authority(&node->tls.client.chain, authority->text);
                        else if (packed && packed->client.n > 0 &&
                                 !chain_has_authority(&packed->client, authority->text))
                                invalid = node->address;
                }
                if (works && invalid)
                        return fail(
                                reterr, -EKEYREJECTED,
                                "the certificate that config_generator.sh generated for %s is not valid for the name "
                                "in %s, so that client could not use the new member",
                                invalid, authority->path,
                                advise_text("Make config_generator.sh put that name into the servers' certificates"));
        }
        return 0;
}

int clients_check_authority(const Stage *s, const Membership *m, const PackageTls *package, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        int r;

        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;
        return check_authority(&folders, m, package, reterr);
}

/* ---- the package ---- */

static int replace_package(const Call *c, Update *u, const char *own, Error **reterr) {
        _cleanup_free_ char *delivered = call_package_path(c), *data = NULL, *present = NULL;
        size_t size, present_size = 0;
        int r;

        r = package_update(u->delivered, &u->membership, reterr);
        if (r < 0)
                return r;
        if (r > 0)
                return package_store(own, u->delivered, reterr);

        r = read_file(delivered, PACKAGE_SIZE_MAX, /* follow= */ false, &data, &size);
        if (r < 0)
                return fail_to_read(reterr, r, delivered, PACKAGE_SIZE_MAX);
        r = read_file(own, PACKAGE_SIZE_MAX, /* follow= */ false, &present, &present_size);
        if (r < 0 || present_size != size || memcmp(present, data, size) != 0)
                r = replace_file_durable(own, data, size);
        explicit_bzero(data, size);
        if (present)
                explicit_bzero(present, present_size);
        if (r < 0)
                return fail(reterr, r, "it cannot be replaced: %s", strerror(-r));
        return 0;
}

static int edit_package(const Update *u, const char *own, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;
        int r;

        r = package_archive_read_file(own, &p, reterr);
        if (r < 0)
                return r;
        r = package_update(p, &u->membership, reterr);
        if (r <= 0)
                return r;
        return package_store(own, p, reterr);
}

/* A removal or a rescue does not fail for a package that was broken before, only for a host that cannot write. */
static int leave_package(const Call *c, const Update *u, int error, Error **reterr) {
        if (error == -ENOSPC || error == -EIO)
                return fail(reterr, error, "%s cannot be rewritten: %s", DH_PACKAGE, strerror(-error));
        if (!u->check)
                call_event(c, EVENT_FILE_KEPT, LOG_WARNING,
                           "%s still names the former members, because it is not a valid package or is a link to "
                           "another user's file. Replace it with another host's package",
                           DH_PACKAGE);
        return 0;
}

/* A host without a package gets none. */
static int update_package(const Call *c, const Stage *s, Update *u, Error **reterr) {
        _cleanup_free_ char *staged = NULL, *own = NULL;
        int r;

        r = stage_path_below(s, DH_SYSCONFIG_DIR, DH_PACKAGE, &staged, NULL);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return leave_package(c, u, r, reterr);

        r = stage_path_of_account(s, DH_PACKAGE, &own, NULL);
        if (r < 0)
                return leave_package(c, u, r, reterr);

        if (u->delivered) {
                r = replace_package(c, u, own, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", DH_PACKAGE);
                return 0;
        }

        r = edit_package(u, own, NULL);
        if (r < 0)
                return leave_package(c, u, r, reterr);
        return 0;
}

/* ---- all of it ---- */

int clients_update(const Call *c, const Stage *s, const ConfigureRequest *request, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        _cleanup_(update_done) Update u = {};
        int r;

        r = update_prepare(c, request, &u, reterr);
        if (r < 0)
                return r;
        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;
        if (u.check) {
                r = check_authority(&folders, &u.membership, &u.tls, reterr);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; i < folders.n; i++) {
                r = update_folder(c, &u, folders.items + i, reterr);
                if (r < 0)
                        return r;
        }
        r = update_package(c, s, &u, reterr);
        if (r < 0)
                return r;
        return member_trust_drop(c, s, &u.membership, reterr);
}

int clients_preview(const Call *c, const Stage *s, const ConfigureRequest *request, json_t **ret, Error **reterr) {
        _cleanup_(client_folders_done) ClientFolders folders = {};
        _cleanup_json_ json_t *all = json_object();
        _cleanup_(update_done) Update u = {};
        int r;

        r = update_prepare(c, request, &u, reterr);
        if (r < 0)
                return r;
        r = client_folders_read(s, &folders, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < folders.n; i++) {
                _cleanup_(folder_edit_done) FolderEdit edit = {};
                _cleanup_json_ json_t *files = json_object();
                const ClientFolder *f = folders.items + i;

                edit_folder(&u, f, &edit);
                /* A comment may have any encoding. These texts are only tested, and never written to the files. */
                json_set_string(files, "endpoints", text_make_valid(edit.endpoints ?: f->endpoints.text));
                json_set_string(files, "cacert", text_make_valid(edit.cacerts[0] ?: f->cacerts[0].text));
                (void) json_object_set(all, f->name, files); /* fails for a name that is not UTF-8 */
        }

        *ret = TAKE_PTR(all);
        return 0;
}
