/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The certificates in a configuration package, and what each file of them is for. The layout of the package's server
 * half is not documented, so a file is found by the name that a config.yaml in the package gives it. */

#include "deephaven/package-archive.h"
#include "deephaven/tls/trust.h"
#include "basic/string-util.h"

typedef struct PackageNode {
        char address[ADDRESS_MAX];
        size_t config;             /* the index of its config.yaml among the entries */
        Certificates client, peer; /* its chains; empty if they were not found */
        bool has_peer_certificate; /* false with auto-tls */
} PackageNode;

typedef struct PackageTls {
        unsigned *roles; /* the TrustRoles for which each entry is edited */
        PackageNode *nodes;
        size_t n_nodes;
        Certificates servers;      /* all that its clients trust */
        Certificates peers, users; /* what the generator lets its members trust, without dhetcd's additions */
} PackageTls;

int package_tls_read(const PackageArchive *p, PackageTls *ret, Error **reterr) _must_check_;
int package_tls_read_file(const char *path, PackageTls *ret, Error **reterr) _must_check_;
void package_tls_done(PackageTls *t);

/* Returns, as PEM, all that the clients and peers of a package trust to verify members; NULL if the package cannot be
 * read. Caller frees. */
char *package_tls_list_member_trust(const char *path);

const PackageNode *package_tls_find(const PackageTls *t, const char *address);

/* Returns the last component of the path of an entry in a client's folder, NULL for any other entry. */
const char *package_client_file(const PackageEntry *e);
/* Follows a symbolic link. Returns the regular file that the entry is or leads to, or NULL. */
PackageEntry *package_entry_follow(const PackageArchive *p, const PackageEntry *e);
/* Returns whether the entry, which may be NULL, is a regular file that can be read as PEM: short, and without NUL. */
bool package_entry_is_text(const PackageEntry *e);

static inline bool is_cacert_name(const char *name) {
        return streq(name, "cacert") || streq(name, "cacert.pem");
}
