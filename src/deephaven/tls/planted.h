/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The generator runs as root, but among files of the account that owns the vendor's folders, and may use the keys that
 * it finds there. That account must not make members or other hosts trust a key of its own in this way. */

#include "deephaven/clients/membership.h"
#include "package-tls.h"

/* Records the public key of every certificate and private key below `top`, and whose file it is in. `client_dir` is
 * the folder of the clients below `top`, or NULL. To be called before the generator runs. */
int planted_scan(const char *top, const char *client_dir, json_t **ret) _must_check_;

/* Returns 1 if the package has a certificate for a key that the scan found only in another account's files, and that
 * is neither in a member's files nor in `vouched`; else 0. */
int planted_find(const json_t *scan, const PackageArchive *p, const PackageTls *tls, const Membership *m,
                 const Certificates *vouched) _must_check_;
