/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "places.h"

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/data-directory.h"
#include "disk/data-fill.h"
#include "disk/data-path.h"
#include "disk/data-place.h"
#include "disk/lock-file.h"

/* ---- the note ---- */

#define PLACES_MAX 3U

DEFINE_RECORD(Places, places,
        FIELD_LIST(items, place_note, .key = "places"));

static void add_place(Places *places, const char *path, bool parent, Pool **pool) {
        const PlaceNote *place;

        FOREACH_ITEM (other, places, items)
                if (streq(other->path, path))
                        return;

        place = data_place_inspect(path, parent, pool);
        if (place)
                places->items[places->n_items++] = *place;
}

/* Caller frees; NULL where no plan is kept here. */
static char *planned_data_directory(const char *job) {
        _cleanup_(portable_plan_done) PortablePlan kept = {};
        const char *id = host_plan_find(job, &kept) ? kept.plan.cluster_id : NULL;

        return id && *id && *id != '.' && !strchr(id, '/') ? format("%s/%s", DH_ETCD_DATA_PARENT, id) : NULL;
}

/* What config.yaml names counts only where root has set a place aside: the file belongs to the user etcd. */
void places_inspect(const char *job, const char *data_dir, Pool **pool, Places *ret) {
        _cleanup_free_ char *planned = planned_data_directory(job), *real = NULL;

        *ret = (Places){ .items = pool_calloc(pool, PLACES_MAX, sizeof(PlaceNote)) };

        add_place(ret, DH_ETCD_DATA_PARENT, /* parent= */ true, pool);
        if (data_dir && data_path_find_configured(data_dir, &real, NULL) >= 0)
                add_place(ret, data_dir, /* parent= */ false, pool);
        if (planned)
                add_place(ret, planned, /* parent= */ false, pool);
}

/* ---- a data directory that a step has prepared ---- */

typedef struct DataNote {
        const char *path;
        int state; /* the DataDirectoryState before the step */
} DataNote;
DECLARE_RECORD_PART(DataNote, data_note);

DEFINE_RECORD(DataNote, data_note,
        FIELD(path, .required = true),
        FIELD(state, .absent = DATA_DIRECTORY_IN_USE));

static const NoteKind note_kind = { "data", data_note_type };

int places_keep_data(const Call *c, const char *path, DataDirectoryState was, Error **reterr) {
        return call_note(c, &note_kind, &(DataNote){ .path = path, .state = (int) was }, reterr);
}

int places_any_prepared(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, /* work= */ NULL, reterr);
}

/* What was moved aside comes back, and what etcd has written since is moved aside in its turn. */
static int restore_data(const Call *c, const char *step, const void *record, Error **reterr) {
        const DataNote *note = record;
        DataDirectoryState was = (DataDirectoryState) note->state;
        _cleanup_free_ char *tag = format("%s.%s", c->job, step), *movable = NULL;
        const char *path = note->path;
        int r;

        r = data_directory_remove_scratch(path, c->job, reterr);
        if (r < 0)
                return r;

        movable = data_directory_movable(path);

        data_fill_forget(movable); /* etcd is about to need the room */
        r = data_directory_move_back(path, tag, was, reterr);
        CALL_FAILPOINT(c, "moved");
        return r;
}

/* ---- back ---- */

int places_restore(const Call *c, const Places *places, Error **reterr) {
        int changed = call_each_note(c, &note_kind, restore_data, reterr), r = changed;

        /* What lies in another comes first. */
        for (size_t i = places->n_items; i > 0 && r >= 0; i--) {
                r = data_place_restore(places->items + i - 1, reterr);
                changed = changed || r > 0;
        }
        return r < 0 ? r : changed;
}

/* ---- what is different ---- */

void places_compare(const Places *places, char ***list) {
        FOREACH_ITEM (place, places, items) {
                _cleanup_free_ char *difference = data_place_difference(place);

                if (difference)
                        strv_append(list, difference);
        }
}
