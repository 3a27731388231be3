/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-files.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

#define UNIT_DIR "/etc/systemd/system/"

static const NoteKind files_note = { "unit-files" }, drop_ins_note = { "unit-drop-ins" };

static int begin(const Call *c, const NoteKind *kind, Error **reterr) {
        _cleanup_free_ char *made = format("%s/" SNAPSHOTS_FOLDER "/%s" SNAPSHOT_MADE, c->dir, c->step);
        int r;

        r = call_note(c, kind, NULL, reterr);
        if (r < 0)
                return r;

        return snapshot_remove(made, reterr);
}

/* Once: what is changed from then on is somebody else's. */
static int take_made(const Call *c, const char *step, const NoteKind *kind, char *const *files, Error **reterr) {
        _cleanup_free_ char *path = call_snapshot(c, step);
        int r;

        r = snapshot_take_copy(path, /* at= */ "", files, reterr);
        if (r < 0 && r != -ENOENT)
                return r;

        return call_forget_note(c, step, kind, reterr);
}

static int take_files(const Call *c, const char *step, const void *note, Error **reterr) {
        static char *const files[] = { (char *) UNIT_DIR DH_ETCD_UNIT,
                                       (char *) UNIT_DIR "multi-user.target.wants/" DH_ETCD_UNIT, NULL };

        return take_made(c, step, &files_note, files, reterr);
}

static int take_drop_ins(const Call *c, const char *step, const void *note, Error **reterr) {
        static char *const files[] = { (char *) UNIT_DIR DH_ETCD_UNIT ".d", NULL };

        return take_made(c, step, &drop_ins_note, files, reterr);
}

int unit_files_begin(const Call *c, Error **reterr) {
        return begin(c, &files_note, reterr);
}

int unit_files_end(const Call *c, Error **reterr) {
        return take_files(c, c->step, NULL, reterr);
}

int unit_drop_ins_begin(const Call *c, Error **reterr) {
        return begin(c, &drop_ins_note, reterr);
}

int unit_drop_ins_end(const Call *c, Error **reterr) {
        return take_drop_ins(c, c->step, NULL, reterr);
}

int unit_files_end_all(const Call *c, Error **reterr) {
        int r;

        r = call_each_note(c, &files_note, take_files, reterr);
        if (r < 0)
                return r;

        return call_each_note(c, &drop_ins_note, take_drop_ins, reterr);
}
