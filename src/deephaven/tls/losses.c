/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "losses.h"

#include <openssl/x509v3.h>

#include "basic/certificates.h"
#include "basic/string-util.h"

#define TEXT_SIZE_MAX 400U

DEFINE_CLEANUP(GENERAL_NAMES *, GENERAL_NAMES_free)
DEFINE_CLEANUP(BIO *, BIO_free_all)

static bool has_name(X509 *certificate, GENERAL_NAME *name) {
        _cleanup_(GENERAL_NAMES_freep) GENERAL_NAMES *names =
                X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);

        for (int i = 0; i < sk_GENERAL_NAME_num(names); i++)
                if (GENERAL_NAME_cmp(sk_GENERAL_NAME_value(names, i), name) == 0)
                        return true;

        /* A wildcard covers a name, and so does another spelling. */
        return name->type == GEN_DNS &&
               X509_check_host(certificate, (const char *) ASN1_STRING_get0_data(name->d.dNSName),
                               (size_t) ASN1_STRING_length(name->d.dNSName), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT,
                               NULL) == 1;
}

static int list_lost_names(X509 *old, X509 *new, char ***list) {
        _cleanup_(GENERAL_NAMES_freep) GENERAL_NAMES *names = X509_get_ext_d2i(old, NID_subject_alt_name, NULL, NULL);

        for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
                GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
                _cleanup_(BIO_free_allp) BIO *bio = NULL;
                char text[HOST_MAX] = "";

                if (has_name(new, name))
                        continue;

                bio = check_alloc(BIO_new(BIO_s_mem()));
                if (GENERAL_NAME_print(bio, name) <= 0 || BIO_read(bio, text, sizeof(text) - 1) <= 0)
                        return -EBADMSG;
                strv_append(list, text);
        }

        return 0;
}

/* A certificate without the extension has every use. */
static uint32_t uses_of(X509 *certificate) {
        uint32_t uses = X509_get_extended_key_usage(certificate);

        return uses & XKU_ANYEKU ? UINT32_MAX : uses;
}

int certificate_losses(const char *old_pem, const char *new_pem, char **ret, Error **reterr) {
        _cleanup_certificates_ Certificates old = {}, new = {};
        _cleanup_strv_ char **list = NULL;
        _cleanup_free_ char *text = NULL;
        uint32_t lost;
        int r;

        r = certificates_parse(old_pem, &old, reterr);
        if (r < 0)
                return r;

        r = certificates_parse(new_pem, &new, reterr);
        if (r < 0)
                return r;

        if (old.n == 0 || new.n == 0)
                return fail(reterr, -ENODATA, "a certificate is missing");

        r = list_lost_names(old.items[0], new.items[0], &list);
        if (r < 0)
                return r;

        lost = uses_of(old.items[0]) & ~uses_of(new.items[0]);
        if (lost & XKU_SSL_SERVER)
                strv_append(&list, "server authentication");
        if (lost & XKU_SSL_CLIENT)
                strv_append(&list, "client authentication");

        *ret = NULL;
        if (!list)
                return 0;

        text = strv_join(list, ", ");
        *ret = text_limit(text, TEXT_SIZE_MAX, /* printable= */ true);
        return 0;
}
