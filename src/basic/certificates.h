/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Lists of X.509 certificates, read from PEM, and verification by the rule of etcd and its clients. */

#include <openssl/x509.h>
#include <stdbool.h>

#include "error.h"

#define PEM_SIZE_MAX (1024U * 1024U)
#define NO_PASSWORD ((void *) "") /* for OpenSSL's PEM readers, which would otherwise ask for one */

/* Each certificate is in a list once. A chain is a list that begins with the leaf. */
typedef struct Certificates {
        X509 **items;
        size_t n;
} Certificates;

void certificates_done(Certificates *list);
#define _cleanup_certificates_ _cleanup_(certificates_done)
DEFINE_CLEANUP(X509 *, X509_free)

bool certificates_contain(const Certificates *list, const X509 *certificate);
/* Adds a reference to the certificate, unless the list has it. */
int certificates_add(Certificates *list, X509 *certificate) _must_check_;
int certificates_add_all(Certificates *list, const Certificates *more) _must_check_;

/* Finds the next certificate of a PEM text from *cursor on, which is moved behind its last line. Keys and comments are
 * skipped. Returns 1, 0 at the end, or -EBADMSG. *ret_start is where its first line begins. */
int certificate_next(const char *pem, const char **cursor, const char **ret_start, X509 **ret,
                     Error **reterr) _must_check_;
/* Adds all certificates of a PEM text, which may be NULL, to the list. */
int certificates_parse(const char *pem, Certificates *list, Error **reterr) _must_check_;
/* Returns the list as PEM, "" if it is empty. Caller frees. */
char *certificates_format(const Certificates *list);

/* Returns whether it has basicConstraints CA, or is self-signed and of version 1. */
bool certificate_is_authority(X509 *certificate);

/* Returns whether Java accepts it for a server of that name or address. Unlike libcurl, Java takes the CN as the name
 * where the alternative names are only addresses, and never takes the CN as an address. */
bool certificate_names_server(X509 *certificate, const char *host);

/* Returns whether a program that trusts `anchor` accepts the chain, dates and names apart.
 *
 * Go and Java accept any trusted certificate as the end of a chain, be it a root, an intermediate or the leaf, and try
 * each of several with one name. OpenSSL does neither by itself, so it is given one anchor at a time. */
bool certificate_verifies(X509 *anchor, const Certificates *chain);
/* Returns the first of `anchors` that verifies the chain, a CA rather than the leaf itself; NULL if none does. */
X509 *certificates_find_anchor(const Certificates *anchors, const Certificates *chain);

/* X509_verify_cert() by the same rule, for a handshake: with the dates and the purpose that the context asks for. */
int certificate_verify_handshake(X509_STORE_CTX *context, void *userdata);
