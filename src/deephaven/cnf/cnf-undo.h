/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Undoes an edit of "dhetcd cnf add", from the copy that the edit has left beside the file. */

#include "basic/error.h"

/* Returns an unused name for a copy beside the file, or NULL. Caller frees. */
char *cnf_backup_path(const char *path);

/* The arguments are the SHA-256 that DIR/cluster.cnf must have now, and the one that it had before the edit. The
 * generated part is dropped, so that the jar can run again. The caller must be the folder's owner. */
int cnf_undo_edit(const char *dir, const char *edited, const char *original, Error **reterr) _must_check_;
