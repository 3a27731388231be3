/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "host/method.h"
#include "host/places.h"
#include "systemd/unit-state.h"

/* Path of the first snapshot that the job took here: what its undo brings back. -ENOENT where there is none, and so
 * nothing was changed. Caller frees. */
int first_snapshot(const Call *c, char **ret, Error **reterr) _must_check_;

/* What is stored with a snapshot beside the files. */
typedef struct SnapshotNote {
        Pool *pool;
        const char *active;  /* the snapshot_run_state() of dh-etcd.service */
        const char *enabled; /* the state of its unit file */
        Places places;
} SnapshotNote;
DECLARE_RECORD(SnapshotNote, snapshot_note);

const char *snapshot_run_state(const UnitState *unit); /* "active" or "inactive" */
int read_snapshot_note(const char *path, SnapshotNote *ret, Error **reterr) _must_check_;
