/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Where etcd's data may be. config.yaml names the directory and belongs to the user etcd: root moves and owns only what
 * root has set aside for it. */

#include "data-place.h"

/* Resolves the data directory to a path without symlinks: a plain path below DH_ETCD_DATA_ROOT, or below `elsewhere`
 * (root's configuration; may be NULL). A symlink that root made may lead anywhere but into the system, one of somebody
 * else is -EPERM. Caller frees. */
int data_path_find(const char *path, const char *elsewhere, char **ret, Error **reterr) _must_check_;

/* The same, with what dhetcd.conf says. */
int data_path_find_configured(const char *path, char **ret, Error **reterr) _must_check_;

/* Returns 1 if a table in the format of /proc/self/mounts has the path on a read-only mount, and 0 if on a writable
 * one. `path` is without symlinks. */
int mount_is_read_only(const char *mount_table, const char *path) _must_check_;

/* Whether it could be made and filled here: -EROFS on a read-only file system, as systemd makes for us what root has
 * not set aside. `path` is without symlinks. */
int data_path_check_writable(const char *path, Error **reterr) _must_check_;

/* The data directory that config.yaml names, where root has set aside a place for it. */
int data_place_find_own(DataPlace *ret, Error **reterr) _must_check_;

/* Adds the real paths of the existing directories that a lookup of `path` passes through, except "/". Those that
 * contain a symbolic link on the way are included. */
void data_path_add_traversed(const char *path, char ***list);
