/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Two files cannot be renamed at once, and etcd does not start with a key that is not its certificate's. But etcd and
 * its clients pass over the PEM blocks that they do not look for. So the certificate moves into the key's file for a
 * moment, and one rename changes both:
 *
 *        the key's file           the certificate's file
 *   1    old key, old certificate old certificate
 *   2                             a link to the key's file
 *   3    new key, new certificate
 *   4                             new certificate
 *   5    new key
 *
 * Each line is a change with a snapshot of its own, so an undo takes the same way back. */

#include "key-pair.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include "basic/certificates.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "txn/snapshot.h"

DEFINE_CLEANUP(BIO *, BIO_free_all)
DEFINE_CLEANUP(EVP_PKEY *, EVP_PKEY_free)

DEFINE_RECORD(KeyPair, key_pair,
        FIELD(cert, .required = true),
        FIELD(key, .required = true),
        FIELD(old, .required = true),
        FIELD(new_cert, .required = true),
        FIELD(new_key, .required = true),
        FIELD(trusted, .empty = EMPTY_OMIT));

enum { JOIN = 1, LINK, SWAP, UNLINK, PART };

int read_pem_copy(const char *copy, char **ret, Error **reterr) {
        int r;

        r = read_file(copy, PEM_SIZE_MAX, /* follow= */ false, ret, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, copy, PEM_SIZE_MAX);

        return 0;
}

static bool belong_together(const char *cert, const char *key) {
        _cleanup_(BIO_free_allp) BIO *bio = check_alloc(BIO_new_mem_buf(key, -1));
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *private = PEM_read_bio_PrivateKey(bio, NULL, NULL, NO_PASSWORD);
        _cleanup_certificates_ Certificates chain = {};
        bool together = private && certificates_parse(cert, &chain, NULL) >= 0 && chain.n > 0 &&
                        X509_check_private_key(chain.items[0], private) == 1;

        ERR_clear_error();
        return together;
}

/* Returns the certificates of a text that may have a key, too; NULL if it does not parse. */
static char *certificates_in(const char *text) {
        _cleanup_certificates_ Certificates chain = {};

        return certificates_parse(text, &chain, NULL) < 0 ? NULL : certificates_format(&chain);
}

/* Finds a file in the copies without following it: it is a link for a while. */
static int copy_of(const Stage *s, const char *path, char **ret, Error **reterr) {
        const char *name = strrchr(path, '/');
        _cleanup_free_ char *dir = xstrndup(path, (size_t) (name - path)), *copy = NULL;
        int r;

        r = stage_path(s, dir, &copy, reterr);
        if (r < 0)
                return r;
        if (!streq(copy + strlen(s->copies), dir))
                return fail(reterr, -EXDEV, "%s was replaced by a link during the job", dir);

        *ret = format("%s%s", copy, name);
        return 0;
}

int key_pair_open(const Stage *s, const char *cert_copy, const char *key_copy, Pool **pool, KeyPair *ret,
                  Error **reterr) {
        const char *cert_path = cert_copy + strlen(s->copies), *key_path = key_copy + strlen(s->copies);
        _cleanup_(free_secretp) char *cert = NULL, *key = NULL;
        _cleanup_free_ char *found = NULL;
        int r;

        r = copy_of(s, cert_path, &found, reterr);
        if (r < 0)
                return r;

        r = read_pem_copy(cert_copy, &cert, reterr);
        if (r < 0)
                return r;

        r = read_pem_copy(key_copy, &key, reterr);
        if (r < 0)
                return r;
        if (!belong_together(cert, key))
                return fail(reterr, -EKEYREJECTED, "%s is not the key of the certificate %s", key_path, cert_path);

        *ret = (KeyPair){
                .cert = pool_strdup(pool, cert_path),
                .key = pool_strdup(pool, key_path),
                .old = pool_take(pool, certificates_in(cert)),
        };
        return 0;
}

int key_pair_set_new(KeyPair *pair, const char *cert, const char *key, Pool **pool, Error **reterr) {
        _cleanup_free_ char *chain = certificates_in(cert);

        if (!chain || !belong_together(chain, key))
                return fail(reterr, -EKEYREJECTED, "the package has no certificate with its key for %s", pair->cert);

        pair->new_cert = pool_strdup(pool, chain);
        pair->new_key = pool_strdup(pool, key);
        return 0;
}

/* ---- one line of the table ---- */

/* The userdata of the call. */
typedef struct Line {
        unsigned number;
        const KeyPair *pairs;
        size_t n_pairs;
        const char *before_link; /* the snapshot that was taken before the line LINK */
} Line;

static int write_key_file(const char *copy, const char *key, const char *cert) {
        _cleanup_(free_secretp) char *text = NULL;
        bool ends_line = *key && key[strlen(key) - 1] == '\n';

        text = format("%s%s%s", key, cert && !ends_line ? "\n" : "", cert ?: "");
        return replace_file_durable(copy, text, strlen(text));
}

static int link_certificate(const char *copy, const char *key_path) {
        return unlink(copy) < 0 || symlink(key_path, copy) < 0 ? -errno : 0;
}

/* The file gets the owner, mode and attributes that it has in the snapshot from before it became a link. */
static int unlink_certificate(const Line *line, const KeyPair *pair, const char *copy, const char *text) {
        _cleanup_free_ char *original = format("%s/files%s", line->before_link, pair->cert);

        if (unlink(copy) < 0 || link(original, copy) < 0)
                return -errno;
        return replace_file_durable(copy, text, strlen(text));
}

/* Returns the pair's certificates after a line: the present ones, until the new one takes the first place. */
static char *certificates_after(const KeyPair *pair, unsigned line, const char *cert, const char *key_text) {
        _cleanup_(free_secretp) char *cert_text = NULL, *all = NULL;

        if (line == JOIN)
                return read_pem_copy(cert, &cert_text, NULL) < 0 ? NULL : certificates_in(cert_text);

        all = format("%s%s", pair->new_cert, pair->trusted ? key_text : "");
        return certificates_in(all);
}

static int change_files(const Line *line, const KeyPair *pair, const char *cert, const char *key, const char *present) {
        _cleanup_free_ char *certificates = certificates_after(pair, line->number, cert, present);
        const char *new_key = pair->new_key;

        if (!certificates)
                return -EBADMSG;
        if (line->number == SWAP)
                return write_key_file(key, new_key, certificates);
        if (streq(cert, key))
                return 0;

        switch (line->number) {
        case JOIN:
                return write_key_file(key, present, certificates);
        case LINK:
                return link_certificate(cert, pair->key);
        case UNLINK:
                return unlink_certificate(line, pair, cert, certificates);
        default:
                return write_key_file(key, new_key, NULL);
        }
}

/* The owner of a folder above may have put other files there. A new key goes only to whoever has the old one. */
static int change_pair(const Line *line, const Stage *s, const KeyPair *pair, Error **reterr) {
        const char *expected = line->number > SWAP ? pair->new_cert : pair->old;
        _cleanup_(free_secretp) char *present = NULL;
        _cleanup_free_ char *cert = NULL, *key = NULL;
        int r;

        r = copy_of(s, pair->cert, &cert, reterr);
        if (r < 0)
                return r;

        r = copy_of(s, pair->key, &key, reterr);
        if (r < 0)
                return r;

        r = read_pem_copy(key, &present, reterr);
        if (r < 0)
                return r;
        if (!belong_together(expected, present))
                return fail(reterr, -EUCLEAN, "%s was changed by somebody else during the job", key);

        r = change_files(line, pair, cert, key, present);
        if (r < 0)
                return fail(reterr, r, "%s and its key cannot be replaced: %s", cert, strerror(-r));
        return 0;
}

static int change_pairs(const Call *c, const Stage *s, Error **reterr) {
        const Line *line = c->userdata;

        for (size_t i = 0; i < line->n_pairs; i++) {
                int r = change_pair(line, s, line->pairs + i, reterr);

                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- all lines ---- */

static char *snapshot_of_line(const Call *c, unsigned line, const char *suffix) {
        _cleanup_free_ char *step = format("%s-%u%s", c->step, line, suffix);

        return call_snapshot(c, step);
}

static int run_line(const Call *c, const KeyPair *pairs, size_t n_pairs, unsigned line, Error **reterr) {
        _cleanup_free_ char *step = format("%s-%u", c->step, line), *before_link = snapshot_of_line(c, LINK, "");
        const Line userdata = { .number = line, .pairs = pairs, .n_pairs = n_pairs, .before_link = before_link };
        Call one = *c;

        one.step = step;
        one.userdata = &userdata;
        return stage_run(&one, change_pairs, STAGE_REPLACE, reterr);
}

int key_pairs_swap(const Call *c, const KeyPair *pairs, size_t n_pairs, Error **reterr) {
        unsigned first = JOIN;

        if (n_pairs == 0)
                return 0;

        /* A line before the newest one that was begun would take the later lines for somebody else's changes. */
        for (unsigned line = JOIN; line <= PART; line++) {
                _cleanup_free_ char *made = snapshot_of_line(c, line, SNAPSHOT_MADE);
                char digest[DIGEST_HEX_SIZE];

                if (snapshot_describe(made, digest, NULL, NULL) >= 0)
                        first = line;
        }

        for (unsigned line = first; line <= PART; line++) {
                int r = run_line(c, pairs, n_pairs, line, reterr);

                if (r < 0)
                        return r;
                if (line == SWAP)
                        CALL_FAILPOINT(c, "swapped");
        }
        return 0;
}
