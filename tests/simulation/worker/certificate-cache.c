/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Keeps the certificates that OpenSSL has parsed. Parsing the same few again and again would otherwise take about a
 * third of the simulation's time. */

#include <openssl/pem.h>
#include <string.h>

#include "basic/string-util.h"
#include "model.h"

static struct {
        unsigned char *der;
        long size;
        X509 *certificate;
} cache[32];

WRAP(X509 *, PEM_read_bio_X509_AUX, BIO *bio, X509 **ret, pem_password_cb *callback, void *userdata) {
        unsigned char *der;
        size_t i = 0;
        long size;

        REQUIRE(!ret);
        if (!PEM_bytes_read_bio(&der, &size, NULL, PEM_STRING_X509, bio, callback, userdata))
                return NULL;

        while (cache[i].der && (cache[i].size != size || memcmp(cache[i].der, der, (size_t) size) != 0))
                REQUIRE(++i < ELEMENTSOF(cache));

        if (cache[i].der)
                OPENSSL_free(der);
        else {
                cache[i].der = der;
                cache[i].size = size;
                cache[i].certificate = d2i_X509(NULL, &(const unsigned char *){ der }, size);
        }

        REQUIRE(cache[i].certificate && X509_up_ref(cache[i].certificate));
        return cache[i].certificate;
}
