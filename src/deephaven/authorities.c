/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "authorities.h"

#include <dirent.h>
#include <openssl/bio.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <time.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "basic/certificates.h"

#define FILES_MAX 256U

DEFINE_CLEANUP(BIO *, BIO_free_all)

/* The CA certificates of `list` that are not in `except` (which may be NULL), as PEM. */
static int format_certificates(const Certificates *list, const Certificates *except, char **ret) {
        _cleanup_certificates_ Certificates chosen = {};

        for (size_t i = 0; i < list->n; i++) {
                if (!certificate_is_authority(list->items[i]) ||
                    (except && certificates_contain(except, list->items[i])))
                        continue;
                if (certificates_add(&chosen, list->items[i]) < 0)
                        return -E2BIG;
        }

        *ret = certificates_format(&chosen);
        return 0;
}

int authorities_of(const char *pem, char **ret_pem, Error **reterr) {
        _cleanup_(certificates_done) Certificates list = { .n = 0 };
        int r;

        r = certificates_parse(pem, &list, reterr);
        if (r < 0)
                return r;
        return format_certificates(&list, NULL, ret_pem);
}

int authorities_missing(const char *pem, const char *add, char **ret_pem, Error **reterr) {
        _cleanup_(certificates_done) Certificates present = { .n = 0 }, wanted = { .n = 0 };
        int r;

        r = certificates_parse(pem, &present, reterr);
        if (r < 0)
                return r;
        r = certificates_parse(add, &wanted, reterr);
        if (r < 0)
                return r;
        return format_certificates(&wanted, &present, ret_pem);
}

static int time_of(const ASN1_TIME *t, uint64_t *ret) {
        struct tm tm;
        time_t seconds;

        if (!ASN1_TIME_to_tm(t, &tm))
                return -EBADMSG;
        seconds = timegm(&tm);
        *ret = seconds > 0 ? (uint64_t) seconds * USEC_PER_SEC : 0;
        return 0;
}

/* A chain ends at a certificate that names itself as its issuer. */
static bool is_issued_by(X509 *certificate, X509 *issuer) {
        return X509_NAME_cmp(X509_get_subject_name(certificate), X509_get_issuer_name(certificate)) != 0 &&
               certificate_verifies(issuer, &(Certificates){ &certificate, 1 });
}

int chain_validity(const Certificates *chain, uint64_t *ret_not_before, uint64_t *ret_not_after) {
        X509 *previous = NULL;

        *ret_not_before = 0;
        *ret_not_after = UINT64_MAX;

        for (size_t i = 0; i < chain->n; i++) {
                X509 *certificate = chain->items[i];
                uint64_t from, until;

                if (previous && !is_issued_by(previous, certificate))
                        continue;
                if (time_of(X509_get0_notBefore(certificate), &from) < 0 ||
                    time_of(X509_get0_notAfter(certificate), &until) < 0)
                        return -EBADMSG;

                if (from > *ret_not_before)
                        *ret_not_before = from;
                if (until < *ret_not_after)
                        *ret_not_after = until;
                previous = certificate;
        }

        return previous ? 0 : -ENODATA;
}

int certificate_validity(const char *pem, uint64_t *ret_not_before, uint64_t *ret_not_after, Error **reterr) {
        _cleanup_(certificates_done) Certificates list = { .n = 0 };
        int r;

        r = certificates_parse(pem, &list, reterr);
        if (r < 0)
                return r;
        if (list.n == 0)
                return fail(reterr, -ENODATA, "it contains no certificate");

        r = chain_validity(&list, ret_not_before, ret_not_after);
        if (r < 0)
                return fail(reterr, r, "the certificate's dates cannot be parsed");
        return 0;
}

/* A file of the directory and what was found in it. */
typedef struct Candidate {
        char *path;
        X509 *certificate; /* the first that is no CA */
        EVP_PKEY *key;
} Candidate;

typedef struct Search {
        Candidate *items;
        size_t n;
} Search;

static void search_done(Search *s) {
        for (size_t i = 0; i < s->n; i++) {
                free(s->items[i].path);
                X509_free(s->items[i].certificate);
                EVP_PKEY_free(s->items[i].key);
        }
        free(s->items);
}

static int search_certificates(Candidate *c, const char *text, Error **reterr) {
        _cleanup_(certificates_done) Certificates list = { .n = 0 };
        int r;

        r = certificates_parse(text, &list, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", c->path);

        for (size_t i = 0; i < list.n && !c->certificate; i++) {
                if (certificate_is_authority(list.items[i]))
                        continue;
                X509_up_ref(list.items[i]);
                c->certificate = list.items[i];
        }

        return 0;
}

static int search_text(Candidate *c, const char *text, size_t size, Error **reterr) {
        _cleanup_(BIO_free_allp) BIO *bio = NULL;
        int r;

        r = search_certificates(c, text, reterr);
        if (r < 0)
                return r;

        bio = check_alloc(BIO_new_mem_buf(text, (int) size));
        c->key = PEM_read_bio_PrivateKey(bio, NULL, NULL, NO_PASSWORD);
        return 0;
}

static int search_file(Search *s, const char *path, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        Candidate *c = &s->items[s->n];
        size_t size;
        int r;

        *c = (Candidate){ .path = xstrdup(path) };
        s->n++;

        r = untrusted_path_read(path, PEM_SIZE_MAX, &text, &size, NULL);
        if (r < 0)
                return 0; /* a directory, too large, or unreadable: skip it */

        r = search_text(c, text, size, reterr);
        explicit_bzero(text, size);
        return r;
}

static int search_directory(Search *s, const char *dir, Error **reterr) {
        struct dirent **entries;
        int n, r = 0;

        n = scandir(dir, &entries, NULL, alphasort);
        if (n < 0)
                return fail(reterr, -errno, "%s cannot be listed: %s", dir, strerror(errno));
        if ((unsigned) n > FILES_MAX)
                r = fail(reterr, -E2BIG, "%s has more than %u entries", dir, FILES_MAX);

        s->items = xcalloc((size_t) n + 1, sizeof(Candidate));
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *path = format("%s/%s", dir, entries[i]->d_name);

                if (r >= 0)
                        r = search_file(s, path, reterr);
                free(entries[i]);
        }
        free(entries);

        return r;
}

int client_credentials_find(const char *dir, char **ret_cert_path, char **ret_key_path, Error **reterr) {
        _cleanup_free_ char *cert = NULL, *key = NULL;
        _cleanup_(search_done) Search s = { .n = 0 };
        int r;

        r = search_directory(&s, dir, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < s.n && !cert; i++)
                for (size_t j = 0; j < s.n && !cert && s.items[i].certificate; j++)
                        if (s.items[j].key && X509_check_private_key(s.items[i].certificate, s.items[j].key) == 1) {
                                cert = xstrdup(s.items[i].path);
                                key = xstrdup(s.items[j].path);
                        }

        *ret_cert_path = TAKE_PTR(cert);
        *ret_key_path = TAKE_PTR(key);
        return 0;
}
