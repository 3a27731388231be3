/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The directories of etcd's data, in the note of a snapshot: the one above them, the one that config.yaml names, and
 * the one that it will name on a new node. */

#include "disk/data-directory.h"
#include "disk/data-place.h"
#include "method.h"

typedef struct Places {
        PlaceNote *items;
        size_t n_items;
} Places;
DECLARE_RECORD_PART(Places, places);

/* Returns the current state of the places; `data_dir` is config.yaml's, or NULL. */
void places_inspect(const char *job, const char *data_dir, Pool **pool, Places *ret);

/* To be called before the data directory at `path`, without links, is made empty in this step. */
int places_keep_data(const Call *c, const char *path, DataDirectoryState was, Error **reterr) _must_check_;

/* Returns 1 if this job has prepared a data directory, 0 if not. */
int places_any_prepared(const Call *c, Error **reterr) _must_check_;

/* Restores the places: presence, owner, mode, and what was in a data directory that the job has prepared. etcd
 * must not run then. 1 when anything was changed. */
int places_restore(const Call *c, const Places *places, Error **reterr) _must_check_;

/* Appends a sentence for each that is different now. */
void places_compare(const Places *places, char ***list);
