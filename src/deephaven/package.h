/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The configuration package, dh_etcd_config.tgz: an archive whose documented contents are dh-etcd/client/USER/password;
 * everything else in it is the vendor's. Read and rewritten in memory with libarchive, never extracted by us: the
 * vendor's own script unpacks it.
 *
 * * What we accept (else -EBADMSG, with the entry's name): gzip'd tar of one gzip member with a right checksum; regular
 * files, directories, relative symlinks that stay inside dh-etcd/, and absolute ones, which in a client's folder must
 * lead to the vendor's client files; no absolute path, no "..", no device, no hard link but to an earlier file, which
 * is read as a copy; nothing setuid, no setgid file, nothing below a symlink; names in plain ASCII; at most 4,096
 * entries, 16 MiB packed, 64 MiB unpacked, depth 16; no entry twice. A "./" in front of dh-etcd/ is fine. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/error.h"

#define PACKAGE_SIZE_MAX (16U * 1024U * 1024U)

typedef struct Membership Membership;
typedef struct PackageArchive PackageArchive;

typedef struct PackageInfo {
        char **nodes; /* addresses in the order of the longest initial-cluster of the members' configurations; empty
                            * where none is recognized, as in a package that has only a template */
        char **names; /* member names, in the same order */
        char **configured; /* member names that have a configuration of their own in it */
        char *cluster_id;  /* initial-cluster-token, or NULL */
} PackageInfo;

PackageInfo *package_info_free(PackageInfo *p);
DEFINE_CLEANUP(PackageInfo *, package_info_free)

int package_inspect(const char *path, PackageInfo **ret, Error **reterr) _must_check_;

/* Rewrites the package atomically and durably (owner, mode and xattrs of the file kept, entries in their order with all
 * their metadata):
 *  - the password of each user under `client_dir`/USER/password replaces the one of the same user in the package; users
 *    only on one side are left alone; symlinks, empty files and files above 4 KiB are refused;
 *  - entries beside dh-etcd/ are dropped;
 *  - its clients and its members trust the present members too, as package_update() has it.
 * The result is read again and compared before it replaces the file. 1 when changed, 0 when it already was so. */
int package_merge(const char *path, const char *client_dir, const Membership *m, Error **reterr) _must_check_;

/* Replaces the file by these entries, in the same way. */
int package_store(const char *path, const PackageArchive *p, Error **reterr) _must_check_;

/* Copies a package durably. */
int package_copy(const char *from, const char *to, mode_t mode, Error **reterr) _must_check_;
