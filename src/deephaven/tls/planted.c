/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "planted.h"

#include <fcntl.h>
#include <fts.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <sys/stat.h>

#include "basic/digest.h"
#include "basic/fs.h"
#include "basic/certificates.h"

#define LINKED_FILES_MAX 256U

DEFINE_CLEANUP(BIO *, BIO_free_all)
DEFINE_CLEANUP(EVP_PKEY *, EVP_PKEY_free)
DEFINE_CLEANUP(FTS *, fts_close)

/* Where a key was found. The scan is { DIGEST OF THE PUBLIC KEY: these bits }. */
enum {
        IN_ROOTS_FILE = 1 << 0,
        IN_CLIENT_FOLDER = 1 << 1, /* as a certificate */
        IN_OTHERS_FILE = 1 << 2,
};

static int key_digest(EVP_PKEY *key, char ret[static DIGEST_HEX_SIZE]) {
        unsigned char *der = NULL;
        int size = key ? i2d_PUBKEY(key, &der) : 0;

        if (size <= 0)
                return -EBADMSG;
        digest_bytes(der, (size_t) size, ret);
        OPENSSL_free(der);
        return 0;
}

static void record_key(json_t *scan, EVP_PKEY *key, json_int_t where) {
        char digest[DIGEST_HEX_SIZE];

        if (key_digest(key, digest) < 0)
                return;
        where |= json_get_integer(scan, digest, 0);
        json_object_set_new(scan, digest, json_integer(where));
}

/* A block that does not parse must not hide those behind it, so each is read by itself. */
static void scan_text(json_t *scan, const char *text, size_t size, json_int_t where) {
        static const char begin[] = "-----BEGIN ";
        const char *end = text + size;

        for (const char *p = text; (p = memmem(p, (size_t) (end - p), begin, strlen(begin))); p++) {
                _cleanup_(BIO_free_allp) BIO *bio = check_alloc(BIO_new_mem_buf(p, (int) (end - p)));
                _cleanup_(X509_freep) X509 *certificate = NULL;
                _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;

                if (memmem(p, strcspn(p, "\n"), "PRIVATE KEY", strlen("PRIVATE KEY"))) {
                        key = PEM_read_bio_PrivateKey(bio, NULL, NULL, NO_PASSWORD);
                        record_key(scan, key, where == IN_ROOTS_FILE ? where : IN_OTHERS_FILE);
                } else {
                        certificate = PEM_read_bio_X509_AUX(bio, NULL, NULL, NO_PASSWORD);
                        record_key(scan, certificate ? X509_get0_pubkey(certificate) : NULL, where);
                }
                ERR_clear_error();
        }
}

static void scan_file(json_t *scan, const char *path, json_int_t where) {
        _cleanup_free_ char *text = NULL;
        struct stat st;
        size_t size;

        if (stat(path, &st) < 0 || !S_ISREG(st.st_mode) ||
            read_file(path, PEM_SIZE_MAX, /* follow= */ true, &text, &size) < 0)
                return;
        scan_text(scan, text, size, where);
        explicit_bzero(text, size);
}

/* The generator would follow another account's link, to a file or to a folder of them. */
static void scan_link(json_t *scan, const char *path, json_int_t where) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;

        if (fd < 0 || list_directory(fd, LINKED_FILES_MAX, &names) < 0) {
                scan_file(scan, path, where);
                return;
        }
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *file = format("%s/%s", path, *name);

                scan_file(scan, file, where);
        }
}

static bool only_root_writes(const struct stat *st) {
        return st->st_uid == 0 && !(st->st_mode & (S_IWGRP | S_IWOTH));
}

int planted_scan(const char *top, const char *client_dir, json_t **ret) {
        _cleanup_(fts_closep) FTS *tree =
                fts_open((char *const[]){ (char *) top, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
        _cleanup_json_ json_t *scan = json_object();

        if (!tree)
                return -errno;
        for (FTSENT *e; (e = fts_read(tree));) {
                json_int_t where = IN_OTHERS_FILE;

                if (e->fts_level == 0 || (e->fts_info != FTS_F && e->fts_info != FTS_SL))
                        continue;
                if (client_dir && path_is_below(e->fts_path, client_dir))
                        where = IN_CLIENT_FOLDER;
                else if (only_root_writes(e->fts_statp) && only_root_writes(e->fts_parent->fts_statp))
                        where = IN_ROOTS_FILE;

                if (e->fts_info == FTS_F)
                        scan_file(scan, e->fts_path, where);
                else if (e->fts_statp->st_uid != 0)
                        scan_link(scan, e->fts_path, where);
        }

        *ret = TAKE_PTR(scan);
        return 0;
}

static bool has_key(const Certificates *list, const char *digest) {
        char other[DIGEST_HEX_SIZE];

        for (size_t i = 0; i < list->n; i++)
                if (key_digest(X509_get0_pubkey(list->items[i]), other) >= 0 && streq(digest, other))
                        return true;
        return false;
}

static bool port_has_key(const PortTls *port, const char *digest) {
        return has_key(&port->chain, digest) || has_key(&port->anchor, digest) || has_key(&port->trust, digest);
}

static bool members_have_key(const Membership *m, const char *digest) {
        for (size_t i = 0; i < m->n_nodes; i++)
                if (port_has_key(&m->nodes[i].tls.client, digest) || port_has_key(&m->nodes[i].tls.peer, digest))
                        return true;
        return false;
}

/* A generator may keep the CA of the client port outside the vendor's folders, and then the scan sees it only in the
 * clients' cacert. It is the generator's own if it has signed both a member's certificate and a new one. */
static bool signs_old_and_new(X509 *certificate, const PackageTls *tls, const Membership *m) {
        bool old = false, new = false;

        for (size_t i = 0; i < m->n_nodes; i++) {
                const PackageNode *packed = package_tls_find(tls, m->nodes[i].address);

                if (!m->nodes[i].joins)
                        old = old || certificate_verifies(certificate, &m->nodes[i].tls.client.chain);
                else if (packed)
                        new = new || certificate_verifies(certificate, &packed->client);
        }
        return old && new;
}

int planted_find(const json_t *scan, const PackageArchive *p, const PackageTls *tls, const Membership *m,
                 const Certificates *vouched) {
        _cleanup_certificates_ Certificates all = {};
        int r;

        r = certificates_add_all(&all, &tls->servers);
        if (r < 0)
                return r;
        for (size_t i = 0; i < p->n; i++) {
                if (package_client_file(p->entries + i) || p->entries[i].size > PEM_SIZE_MAX)
                        continue;
                r = certificates_parse(p->entries[i].data, &all, NULL);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; i < all.n; i++) {
                char digest[DIGEST_HEX_SIZE];
                json_int_t where;

                r = key_digest(X509_get0_pubkey(all.items[i]), digest);
                if (r < 0)
                        return r;
                where = json_get_integer(scan, digest, 0);
                if (where == 0 || where & IN_ROOTS_FILE || members_have_key(m, digest) || has_key(vouched, digest))
                        continue;
                if (where != IN_CLIENT_FOLDER || !signs_old_and_new(all.items[i], tls, m))
                        return 1;
        }
        return 0;
}
