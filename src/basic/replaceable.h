/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>

#include "error.h"

/* Whether another file can be renamed to `name` in the open directory: -EPERM where an attribute forbids it (chattr +i,
 * +a), -EBUSY where the file is a mount point of its own, -EROFS or -EACCES where nothing can be written there. `path`
 * is for the message, which says what to do. What is not there can be made. */
int replaceable_check(int dir_fd, const char *name, const char *path, Error **reterr) _must_check_;

/* The same for an absolute path, whose links are followed, but for the last: who asks may be in a sandbox in which
 * nothing can be written there. */
int replaceable_check_path(const char *path, Error **reterr) _must_check_;

/* Returns whether a file system, or a part of one, is mounted on that directory, so that it cannot be renamed. */
bool directory_is_mount_point(const char *path);
