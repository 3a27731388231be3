/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "certificates.h"

#include <assert.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "string-util.h"

#define CERTIFICATES_MAX 1024U
#define BEGIN "-----BEGIN "
#define END "-----END "

DEFINE_CLEANUP(BIO *, BIO_free_all)
DEFINE_CLEANUP(X509_STORE *, X509_STORE_free)
DEFINE_CLEANUP(X509_STORE_CTX *, X509_STORE_CTX_free)

void certificates_done(Certificates *list) {
        for (size_t i = 0; i < list->n; i++)
                X509_free(list->items[i]);
        free(list->items);
        *list = (Certificates){};
}

bool certificates_contain(const Certificates *list, const X509 *certificate) {
        for (size_t i = 0; i < list->n; i++)
                if (X509_cmp(list->items[i], certificate) == 0)
                        return true;
        return false;
}

int certificates_add(Certificates *list, X509 *certificate) {
        assert(certificate);

        if (certificates_contain(list, certificate))
                return 0;
        if (list->n >= CERTIFICATES_MAX)
                return -E2BIG;
        list->items = xreallocarray(list->items, list->n + 1, sizeof(X509 *));
        X509_up_ref(certificate);
        list->items[list->n++] = certificate;
        return 0;
}

int certificates_add_all(Certificates *list, const Certificates *more) {
        for (size_t i = 0; i < more->n; i++) {
                int r = certificates_add(list, more->items[i]);

                if (r < 0)
                        return r;
        }
        return 0;
}

/* Returns the next "-----BEGIN …CERTIFICATE-----" that begins a line, or NULL. */
static const char *next_block(const char *text, const char *p) {
        static const char *const names[] = { "CERTIFICATE-----", "X509 CERTIFICATE-----", "TRUSTED CERTIFICATE-----" };

        while ((p = strstr(p, BEGIN))) {
                const char *name = p + strlen(BEGIN);

                for (size_t i = 0; i < ELEMENTSOF(names); i++)
                        if (strncmp(name, names[i], strlen(names[i])) == 0 && (p == text || p[-1] == '\n'))
                                return p;
                p = name;
        }

        return NULL;
}

int certificate_next(const char *pem, const char **cursor, const char **ret_start, X509 **ret, Error **reterr) {
        _cleanup_(BIO_free_allp) BIO *bio = NULL;
        const char *start = next_block(pem, *cursor), *end, *next;

        if (!start)
                return 0;
        end = strstr(start, END);
        next = strstr(start + strlen(BEGIN), BEGIN);
        if (!end || (next && next < end))
                return fail(reterr, -EBADMSG, "a certificate has no END line");
        end += strcspn(end, "\n");
        end += *end == '\n';
        if ((size_t) (end - start) > PEM_SIZE_MAX)
                return fail(reterr, -EFBIG, "a certificate has more than %u bytes", PEM_SIZE_MAX);

        bio = check_alloc(BIO_new_mem_buf(start, (int) (end - start)));
        *ret = PEM_read_bio_X509_AUX(bio, NULL, NULL, NULL);
        if (!*ret) {
                ERR_clear_error();
                return fail(reterr, -EBADMSG, "a certificate in it cannot be parsed");
        }

        *ret_start = start;
        *cursor = end;
        return 1;
}

int certificates_parse(const char *pem, Certificates *list, Error **reterr) {
        const char *cursor = pem, *start;
        int r;

        if (!pem)
                return 0;
        if (strlen(pem) > PEM_SIZE_MAX)
                return fail(reterr, -EFBIG, "the certificates are larger than %u bytes", PEM_SIZE_MAX);

        for (;;) {
                _cleanup_(X509_freep) X509 *certificate = NULL;

                r = certificate_next(pem, &cursor, &start, &certificate, reterr);
                if (r <= 0)
                        return r;
                r = certificates_add(list, certificate);
                if (r < 0)
                        return fail(reterr, r, "the certificates cannot be stored: %s", strerror(-r));
        }
}

char *certificates_format(const Certificates *list) {
        _cleanup_(BIO_free_allp) BIO *bio = check_alloc(BIO_new(BIO_s_mem()));
        char *data;
        long size;

        for (size_t i = 0; i < list->n; i++)
                if (!PEM_write_bio_X509(bio, list->items[i]))
                        out_of_memory();

        size = BIO_get_mem_data(bio, &data);
        return size > 0 ? xstrndup(data, (size_t) size) : xstrdup("");
}

bool certificate_is_authority(X509 *certificate) {
        int kind = X509_check_ca(certificate);

        return kind == 1 || kind == 3;
}

bool certificate_names_server(X509 *certificate, const char *host) {
        int r = X509_check_ip_asc(certificate, host, 0);

        if (r == -2) /* The host is not an address. */
                r = X509_check_host(certificate, host, 0, 0, NULL);
        return r == 1;
}

/* Without `parameters`, dates are ignored. */
static bool verify_with(X509 *anchor, X509 *leaf, STACK_OF(X509) * untrusted, const X509_VERIFY_PARAM *parameters) {
        _cleanup_(X509_STORE_freep) X509_STORE *store = check_alloc(X509_STORE_new());
        _cleanup_(X509_STORE_CTX_freep) X509_STORE_CTX *context = check_alloc(X509_STORE_CTX_new());

        if (!X509_STORE_add_cert(store, anchor) || !X509_STORE_CTX_init(context, store, leaf, untrusted))
                return false;
        if (!parameters)
                X509_STORE_CTX_set_flags(context, X509_V_FLAG_NO_CHECK_TIME);
        else if (!X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(context), parameters))
                return false;
        X509_STORE_CTX_set_flags(context, X509_V_FLAG_PARTIAL_CHAIN);
        return X509_verify_cert(context) == 1;
}

bool certificate_verifies(X509 *anchor, const Certificates *chain) {
        STACK_OF(X509) * untrusted;
        bool verified = true;

        if (chain->n == 0)
                return false;
        if (X509_cmp(anchor, chain->items[0]) == 0)
                return true;

        untrusted = check_alloc(sk_X509_new_null());
        for (size_t i = 1; i < chain->n && verified; i++)
                verified = sk_X509_push(untrusted, chain->items[i]) > 0;
        verified = verified && verify_with(anchor, chain->items[0], untrusted, NULL);
        sk_X509_free(untrusted);
        ERR_clear_error();
        return verified;
}

X509 *certificates_find_anchor(const Certificates *anchors, const Certificates *chain) {
        X509 *leaf = NULL;

        for (size_t i = 0; i < anchors->n && chain->n > 0; i++) {
                if (X509_cmp(anchors->items[i], chain->items[0]) == 0)
                        leaf = anchors->items[i];
                else if (certificate_verifies(anchors->items[i], chain))
                        return anchors->items[i];
        }
        return leaf;
}

int certificate_verify_handshake(X509_STORE_CTX *context, void *userdata) {
        STACK_OF(X509_OBJECT) * trusted;

        if (X509_verify_cert(context) == 1)
                return 1;

        trusted = X509_STORE_get0_objects(X509_STORE_CTX_get0_store(context));
        for (int i = 0; i < sk_X509_OBJECT_num(trusted); i++) {
                X509 *anchor = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i));

                if (anchor && verify_with(anchor, X509_STORE_CTX_get0_cert(context),
                                          X509_STORE_CTX_get0_untrusted(context), X509_STORE_CTX_get0_param(context))) {
                        ERR_clear_error();
                        X509_STORE_CTX_set_error(context, X509_V_OK);
                        return 1;
                }
        }
        return 0;
}
