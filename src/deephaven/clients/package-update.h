/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Makes a configuration package in memory follow the cluster, so that its clients work wherever it is unpacked. */

#include "deephaven/tls/package-tls.h"
#include "membership.h"

/* Edits the clients' endpoints and every file of trusted certificates, and takes the nodes that have left out of the
 * server half. Returns 1 if anything was changed, 0 if not. The same input gives the same package on every host. */
int package_update(PackageArchive *p, const Membership *m, Error **reterr) _must_check_;

/* Checks that every member's certificate, and every new node's in the package, is valid for the authority of the
 * package's clients. */
int package_check_authority(const PackageArchive *p, const PackageTls *tls, const Membership *m,
                            Error **reterr) _must_check_;

/* Returns the separator of the package's endpoints, a newline if it shows none. Caller frees. */
char *package_separator(const PackageArchive *p);
