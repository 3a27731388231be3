/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/cleanup.h"

/* Finds the etcdutl or etcdctl that restores a backup for this host's etcd, and returns its path, which the caller
 * frees. `directories` ends with NULL; NULL stands for /usr/bin and /usr/local/bin. Returns -ENOENT if none fits. */
int restore_program_find(const char *const *directories, char **ret, char **reterr) _must_check_;
