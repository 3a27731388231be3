/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The file that --package= names. */

#include <stddef.h>

#include "basic/error.h"

typedef struct PackageFile {
        const char *type; /* "deb" or "rpm"; NULL: there is no package */
        char *version;    /* without the package's own release number */
        char *data;
        size_t size;
} PackageFile;

void package_file_done(PackageFile *p);

/* Refuses anything but a package of dhetcd. */
int package_file_read(const char *path, PackageFile *ret, Error **reterr) _must_check_;

typedef struct PackageHost {
        const char *address;
        bool is_debian, is_rhel_8;
} PackageHost;

/* Names the packages that a host lacks, with their repositories. Each of `needs` begins with a requirement in the words
 * of apt or rpm. Returns NULL if there is none. */
Error *package_name_lacking(const PackageHost *host, char *const *needs);
