/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"

/* Path of the first snapshot that the job took here: what its undo brings back. -ENOENT where there is none, and so
 * nothing was changed. Caller frees. */
int first_snapshot(const Call *c, char **ret, char **reterr) _must_check_;

/* Reads the note stored with a snapshot: { "active", "enabled", "places" }. */
int read_snapshot_note(const char *path, json_t **ret, char **reterr) _must_check_;
