/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-files.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

#define UNIT_DIR "/etc/systemd/system/"

static const NoteKind note_kind = { "unit-files" };

int unit_files_begin(const Call *c, Error **reterr) {
        _cleanup_free_ char *made = format("%s/" SNAPSHOTS_FOLDER "/%s" SNAPSHOT_MADE, c->dir, c->step);
        int r;

        r = call_note(c, &note_kind, NULL, reterr);
        if (r < 0)
                return r;

        return snapshot_remove(made, reterr);
}

/* Once: what is changed from then on is somebody else's. */
static int take_made(const Call *c, const char *step, const void *note, Error **reterr) {
        static char *const files[] = { (char *) UNIT_DIR DH_ETCD_UNIT,
                                       (char *) UNIT_DIR "multi-user.target.wants/" DH_ETCD_UNIT, NULL };
        _cleanup_free_ char *path = call_snapshot(c, step);
        int r;

        r = snapshot_take_copy(path, /* at= */ "", files, reterr);
        if (r < 0 && r != -ENOENT)
                return r;

        return call_forget_note(c, step, &note_kind, reterr);
}

int unit_files_end(const Call *c, Error **reterr) {
        return take_made(c, c->step, NULL, reterr);
}

int unit_files_end_all(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, take_made, reterr);
}
