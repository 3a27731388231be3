/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Compare: how this host differs from the snapshot of a step. */

#include "basic/names.h"
#include "host/places.h"
#include "snapshot.h"
#include "txn/snapshot.h"

static void add_difference(char ***list, const char *what, const char *was, const char *is) {
        if (streq(was, is))
                return;

        strv_appendf(list, "%s was %s and is now %s", what, *was ? was : "missing", *is ? is : "missing");
}

static int add_unit_differences(const Call *c, const SnapshotNote *note, char ***list, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        add_difference(list, DH_ETCD_UNIT, note->active, snapshot_run_state(&unit));

        add_difference(list, "the unit file of " DH_ETCD_UNIT, note->enabled, unit.unit_file_state);
        return 0;
}

int compare_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *path = call_snapshot(c, c->step);
        _cleanup_(snapshot_note_done) SnapshotNote note = {};
        _cleanup_strv_ char **differences = NULL;
        int r;

        r = snapshot_compare_contents(path, &differences, reterr);
        if (r < 0)
                return r;

        r = read_snapshot_note(path, &note, reterr);
        if (r < 0)
                return r;

        r = add_unit_differences(c, &note, &differences, reterr);
        if (r < 0)
                return r;

        places_compare(&note.places, &differences);

        STRV_FOREACH (text, differences)
                text_make_printable(*text); /* a file's name need not be UTF-8 */

        *ret = compare_answer_write(&(CompareAnswer){ .differences = differences });
        return 0;
}
