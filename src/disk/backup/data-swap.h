/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Exchanges a member's data for restored data. Only the folder "member" moves, so the data directory may be a mount
 * point. Both sets of data are in a folder that only root can enter: PATH.dhetcd-TAG, or PATH/.dhetcd-TAG on a mount
 * point.
 *
 *   restored/member   staged: the data directory has the old data
 *   restored/         swapped: the data directory has the restored data
 *   member            the old data, once it was moved; it is never deleted
 *
 * Each function may be repeated after a crash at any point. `path` is without links. */

#include <stdbool.h>
#include <sys/types.h>

#include "disk/data-fill.h"

/* Runs a program as data_fill_run() does, while etcd may still run on the old data. */
int data_swap_stage(const char *path, const char *tag, const FillProgram *program, Error **reterr) _must_check_;
/* Returns a descriptor of the staged data directory. */
int data_swap_open_staged(const char *path, const char *tag, Error **reterr) _must_check_;

/* etcd must not run, nor be started, until this has succeeded or was undone. */
int data_swap(const char *path, const char *tag, Error **reterr) _must_check_;
/* Returns whether the old data has left the data directory, or the restored data is in it. */
bool data_swap_has_begun(const char *path, const char *tag);
/* Puts the old data back. The restored data is deleted; with `keep_used`, only if it never was in the data directory.
 * Returns 1 if the data directory was changed. */
int data_swap_undo(const char *path, const char *tag, bool keep_used, Error **reterr) _must_check_;
/* Leaves only the old data in the folder, as a data directory of its own. No undo is possible afterwards. */
int data_swap_finish(const char *path, const char *tag, Error **reterr) _must_check_;
