/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* X.509 in PEM: certificate authorities, bundles of them, and certificates' dates. Content decides, never a file's
 * name. */

#include <stdint.h>

#include "basic/certificates.h"

/* The CA certificates (basicConstraints CA, or self-signed v1) in a PEM text, each once, as PEM; "" where none.
 * Anything that is not a certificate (keys, comments) is passed over. -EBADMSG where a certificate block does not
 * parse. */
int authorities_of(const char *pem, char **ret_pem, Error **reterr) _must_check_;

/* The CA certificates of `add` that are not in `pem`, as PEM; "" where none: then everything is trusted already. */
int authorities_missing(const char *pem, const char *add, char **ret_pem, Error **reterr) _must_check_;

/* The time in which the first certificate of a list or a PEM text is valid, and so are the issuers that follow it.
 * Microseconds since the epoch; -ENODATA where there is none. */
int chain_validity(const Certificates *chain, uint64_t *ret_not_before, uint64_t *ret_not_after) _must_check_;
int certificate_validity(const char *pem, uint64_t *ret_not_before, uint64_t *ret_not_after,
                         Error **reterr) _must_check_;

/* Searches the files of a directory (not below it) for a certificate that is no CA, and the private key that fits it.
 * Both paths are NULL where there is none; the caller frees them. */
int client_credentials_find(const char *dir, char **ret_cert_path, char **ret_key_path, Error **reterr) _must_check_;
