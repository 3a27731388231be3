/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "package-archive.h"

/* The generator gives every etcd user a new password, which the running cluster does not know. This replaces each
 * password in the package with the one in `client_dir`/USER/password, if that exists. Returns 1 if any has changed. */
int package_keep_passwords(PackageArchive *p, const char *client_dir, Error **reterr) _must_check_;
