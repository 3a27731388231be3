/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package-ca.h"

#include "basic/digest.h"
#include "package-tls.h"

static bool has_only_public_data(const PackageEntry *file) {
        _cleanup_certificates_ Certificates list = {};

        if (!package_entry_is_text(file) || strstr(file->data, "PRIVATE KEY"))
                return false;
        return certificates_parse(file->data, &list, NULL) >= 0 && list.n > 0;
}

static const PackageCa *describe(const PackageEntry *cacert, const PackageEntry *file, Pool **pool) {
        PackageCa *ca = pool_calloc(pool, 1, sizeof(PackageCa));
        char digest[DIGEST_HEX_SIZE];

        digest_bytes(file->data, file->size, digest);
        *ca = (PackageCa){
                .entry = pool_text(pool, archive_entry_pathname(file->metadata)),
                .name = pool_strdup(pool, package_client_file(cacert)),
                .digest = pool_strdup(pool, digest),
        };
        return ca;
}

const PackageCa *package_ca_find(const char *package, Pool **pool) {
        _cleanup_(package_archive_freep) PackageArchive *p = NULL;

        if (package_archive_read_file(package, &p, NULL) < 0)
                return NULL;

        for (const PackageEntry *e = p->entries; e < p->entries + p->n; e++) {
                const PackageEntry *file;

                if (!is_cacert_name(package_client_file(e)))
                        continue;

                file = package_entry_follow(p, e);
                if (has_only_public_data(file))
                        return describe(e, file, pool);
        }
        return NULL;
}
