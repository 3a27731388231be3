/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What snapshot_undo() of all snapshots in a directory would make of a file. Nothing is changed. */

#include "basic/error.h"

typedef struct UndoPreview UndoPreview;

int undo_preview_open(const char *dir, UndoPreview **ret, Error **reterr) _must_check_;
UndoPreview *undo_preview_free(UndoPreview *p);
DEFINE_CLEANUP(UndoPreview *, undo_preview_free)

/* Returns 0 if the file at `path` stays as it is, or cannot be read now. Returns 1 if the undo changes it, with its
 * later text in *ret, or NULL if it is removed. The file may be another account's, and a link. */
int undo_preview_file(const UndoPreview *p, const char *path, size_t max, char **ret, Error **reterr) _must_check_;
