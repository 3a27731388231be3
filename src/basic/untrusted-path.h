/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Paths that a user who is not root may have a hand in: what is checked is what is opened. */

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

#include "error.h"

/* A link cannot be edited, only replaced. So whoever owns it, it counts as root's if nobody else may write the
 * directory that it is in, or any above. `link` is its path, without other links. */
bool link_is_of_root(const char *link);

/* The path without symlinks. Those of root (or of our own user) are followed, one of somebody else is -EPERM. What is
 * not there yet is kept as it is given. Here and in untrusted_path_read(), DH_ETCD_LATEST may have any owner if it
 * points to a directory beside it. Caller frees. */
int untrusted_path_resolve(const char *path, char **ret, Error **reterr) _must_check_;

/* Reads a regular file of at most `max` bytes that another account owns, or the way to it: links of root (or of our own
 * user) are followed, one of somebody else only to a file of the same user, so that nobody has us read for him what he
 * may not read. Never waits. No message has anything of the content; nor may the caller's. *ret as of read_file(). */
int untrusted_path_read(const char *path, size_t max, char **ret, size_t *ret_size, Error **reterr) _must_check_;

/* Whether nobody but root can change what is at the path, so that root may run it: it, all that is below it, and every
 * directory and link on the way belong to root, and nobody else may write them. -EPERM with the first that is not. */
int root_owned_check(const char *path, Error **reterr) _must_check_;

/* Opens the directory at an absolute path that has no symlink: -ELOOP or -ENOTDIR where somebody has put one there. A
 * descriptor or a negative errno. */
int untrusted_path_open(const char *path) _must_check_;

/* Makes the directory at such a path and all that is missing above it, and removes an empty one; durably. */
int untrusted_path_make(const char *path, mode_t mode) _must_check_;
int untrusted_path_remove(const char *path) _must_check_;

/* What the last component of `path` is called in the open directory; `path` itself where dir_fd is AT_FDCWD. */
const char *file_at(int dir_fd, const char *path, char buffer[static PATH_MAX]);
