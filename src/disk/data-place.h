/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A directory of etcd's data itself, whatever is in it: its presence, owner and mode, as they were and back. */

#include <stdbool.h>
#include <sys/types.h>

#include "basic/record.h"

#define DATA_PATH_LENGTH_MAX 1024U

typedef struct DataPlace {
        char path[DATA_PATH_LENGTH_MAX + 1], parent[DATA_PATH_LENGTH_MAX + 1];
} DataPlace;

/* Resolves a plain absolute path, at least two deep. A symlink that root made is followed, another one is -EPERM. */
int data_place_find(const char *path, DataPlace *ret, Error **reterr) _must_check_;

/* Whether a directory, without links, is the vendor's own for etcd's data: then it is etcd's, too. Not where root's
 * link leads from there to the top of a disk, like /data. */
bool data_place_is_vendors(const char *parent);

int data_place_set_owner(const char *path, uid_t uid, gid_t gid, mode_t mode, Error **reterr) _must_check_;

typedef struct PlaceOwner {
        unsigned uid, gid, mode;
} PlaceOwner;
DECLARE_RECORD_PART(PlaceOwner, place_owner);

typedef struct PlaceNote {
        const char *path;
        int state;               /* a DataDirectoryState */
        const PlaceOwner *owner; /* NULL if the place is absent */
        bool parent;             /* it holds data directories, and is none itself */
} PlaceNote;
DECLARE_RECORD_PART(PlaceNote, place_note);

/* Returns the present state of a place, allocated in the pool; NULL if the place cannot be examined. */
const PlaceNote *data_place_inspect(const char *path, bool parent, Pool **pool);

/* Restores the place: one that was not there is removed while it is empty, an empty one is made again, owner and mode
 * are set. What is in it is never touched. 1 when anything was changed. */
int data_place_restore(const PlaceNote *was, Error **reterr) _must_check_;

/* What is different now, as a sentence; NULL where nothing is. A parent may have come to be there while all that is in
 * it was moved aside by us. Caller frees. */
char *data_place_difference(const PlaceNote *was);
