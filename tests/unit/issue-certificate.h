/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <openssl/x509v3.h>

#include "basic/certificates.h"
#include "test-util.h"

typedef struct Issued {
        X509 *certificate;
        EVP_PKEY *key;
        char *pem;
} Issued;

static inline Issued issue(const char *name, const Issued *issuer, int extension, const char *value) {
        EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_id(EVP_PKEY_ED25519, NULL);
        X509_EXTENSION *e = X509V3_EXT_conf_nid(NULL, NULL, extension, value);
        Issued made = { .certificate = X509_new() };
        X509 *x = made.certificate;

        assert_true(EVP_PKEY_keygen_init(context) > 0 && EVP_PKEY_keygen(context, &made.key) > 0);
        X509_set_version(x, 2);
        X509_NAME_add_entry_by_txt(X509_get_subject_name(x), "CN", MBSTRING_ASC, (const unsigned char *) name, -1, -1,
                                   0);
        X509_set_issuer_name(x, X509_get_subject_name(issuer ? issuer->certificate : x));
        X509_gmtime_adj(X509_getm_notBefore(x), -3600);
        X509_gmtime_adj(X509_getm_notAfter(x), 3600);
        X509_set_pubkey(x, made.key);
        X509_add_ext(x, e, -1);
        assert_true(X509_sign(x, issuer ? issuer->key : made.key, NULL) > 0);
        made.pem = certificates_format(&(Certificates){ &x, 1 });

        X509_EXTENSION_free(e);
        EVP_PKEY_CTX_free(context);
        return made;
}

static inline void issued_done(Issued *issued) {
        X509_free(issued->certificate);
        EVP_PKEY_free(issued->key);
        free(issued->pem);
}
