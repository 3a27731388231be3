/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd's data directory: never deleted, moved aside. Where PATH is a symlink, PATH means what it leads to. Where
 * it is a mount point, what is moved is PATH/member, and whatever else is in it, such as lost+found, does not count. */

#include <stdbool.h>

#include "basic/error.h"

typedef enum DataDirectoryState {
        DATA_DIRECTORY_ABSENT,
        DATA_DIRECTORY_EMPTY,
        DATA_DIRECTORY_IN_USE, /* has entries */
} DataDirectoryState;

const char *data_directory_state_to_string(DataDirectoryState state); /* "absent", "empty", "in-use" */

int data_directory_state(const char *path, DataDirectoryState *ret, Error **reterr) _must_check_;

/* Whether an etcd runs on it: then it holds a lock on its database. */
bool data_directory_runs(const char *path);

/* Returns what is renamed to move the data: PATH, or PATH/member of a mount point. `path` is without symlinks. */
char *data_directory_movable(const char *path);

/* Returns PATH.dhetcd-TAG, where that goes when it is moved. */
char *data_directory_aside(const char *path, const char *tag);

/* Returns the folder inside the data directory in which a rehearsal keeps its scratch data. Only that is ever
 * deleted. */
char *data_directory_scratch(const char *path, const char *job);
int data_directory_remove_scratch(const char *path, const char *job, Error **reterr) _must_check_;

/* Renames the directory to PATH.dhetcd-TAG (durably) and makes an empty one of the same owner and mode in its place.
 * Idempotent by TAG ([A-Za-z0-9._-]): where PATH.dhetcd-TAG exists nothing is moved again. 1 when moved, 0 when there
 * was nothing to move (absent, empty, or moved before). */
int data_directory_move_aside(const char *path, const char *tag, Error **reterr) _must_check_;

/* Undoes that: what is at PATH now goes to PATH.dhetcd-TAG-undone (removed if empty), what was moved aside comes back.
 * Where nothing had been moved aside and `was` is ABSENT or EMPTY, PATH is made that again in the same way. Where
 * -undone is there, -undone-2 and so on is used. 1 when anything was moved, 0 when not; -ENOENT where what was in use
 * is in neither place. */
int data_directory_move_back(const char *path, const char *tag, DataDirectoryState was, Error **reterr) _must_check_;

/* Leaves an empty directory at PATH, whatever is there: contents go to PATH.dhetcd-TAG-undone as above. 1 when anything
 * was changed. */
int data_directory_make_empty(const char *path, const char *tag, Error **reterr) _must_check_;
