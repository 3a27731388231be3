/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which entries of a package are accepted. Private to package-archive.c. */

#include "package-archive.h"

#define PACKAGE_TOP "dh-etcd"
#define PACKAGE_CLIENT_PREFIX PACKAGE_TOP "/client/"

/* Checks one entry as it was read and returns its canonical path. */
int package_check_entry(struct archive_entry *metadata, char **ret_path, Error **reterr) _must_check_;

/* Checks all entries together: none twice, none below something that is not a directory. */
int package_check_tree(const PackageArchive *p, Error **reterr) _must_check_;

/* Returns whether the entry has a plain relative path outside of the top directory. */
bool package_entry_is_beside_top(struct archive_entry *metadata);
