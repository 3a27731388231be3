/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Takes a backup as people keep it. `scratch` is a directory for temporary files. */

#include "backup-file.h"

/* As backup_open(), but a file that is compressed in any way that libarchive reads is unpacked first. */
int backup_import(const char *path, const char *scratch, Backup **ret, Error **reterr) _must_check_;

/* Gives the backup a `file` if it has none, by copying etcd's data. No other account can change the data afterwards. */
int backup_make_private(Backup *b, const char *scratch, Error **reterr) _must_check_;
