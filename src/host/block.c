/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* While its data is exchanged a member must not start: without data it would found an empty cluster. The drop-in
 * asserts that it does not exist itself, so removing it is enough, and no reload of systemd falls into the outage. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "restore.h"
#include "systemd/unit-run.h"

#define DROP_INS "/etc/systemd/system/" DH_ETCD_UNIT ".d"
#define BLOCK_PATH DROP_INS "/zz-dhetcd-restore.conf"
#define BLOCK_SIZE_MAX 4096U
#define RELOAD_TIMEOUT (120 * USEC_PER_SEC)
#define NOTE "block" /* { "text": the drop-in of an earlier job or null, "folder": whether DROP_INS was there } */

static int note_block(const Call *c, char **reterr) {
        _cleanup_json_ json_t *note = NULL;
        _cleanup_free_ char *text = NULL;
        Call of_job = *c;
        int r;

        r = read_file(BLOCK_PATH, BLOCK_SIZE_MAX, /* follow= */ false, &text, NULL);
        if (r < 0 && r != -ENOENT)
                return fail_to_read(reterr, r, BLOCK_PATH, BLOCK_SIZE_MAX);

        note = json_pack("{ss? sb}", "text", text, "folder", path_exists(DROP_INS) > 0);
        if (!note)
                return -ENOMEM;
        of_job.step = "job"; /* the first note counts, whichever step makes it */
        return call_note(&of_job, NOTE, note, reterr);
}

static int write_block(const Call *c, const char *text, char **reterr) {
        int r;

        r = mkdir_durable(DROP_INS, 0755);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", DROP_INS, strerror(-r));
        r = write_file_durable(BLOCK_PATH, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", BLOCK_PATH, strerror(-r));
        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}

static int remove_block(const Call *c, const char *step, const json_t *note, char **reterr) {
        int r;

        r = unlink_durable(BLOCK_PATH);
        if (r < 0 && r != -ENOENT)
                return fail(reterr, r, "%s cannot be removed: %s", BLOCK_PATH, strerror(-r));
        if (!json_is_true(json_object_get(note, "folder")) && rmdir(DROP_INS) >= 0)
                (void) (fsync_parent(DROP_INS) < 0);
        return 1;
}

int block_set(const Call *c, char **reterr) {
        _cleanup_free_ char *text =
                format("# dhetcd's job %s exchanges etcd's data, and removes this file when etcd may "
                       "start again.\n[Unit]\nAssertPathExists=!" BLOCK_PATH "\n",
                       c->job);
        int r;

        if (!text)
                return -ENOMEM;
        r = note_block(c, reterr);
        if (r < 0)
                return r;
        return write_block(c, text, reterr);
}

int block_lift(const Call *c, char **reterr) {
        int r;

        r = note_block(c, reterr);
        if (r < 0)
                return r;
        return call_each_note(c, NOTE, remove_block, reterr);
}

static int undo_block(const Call *c, const char *step, const json_t *note, char **reterr) {
        int r;

        if (!json_get_string(note, "text"))
                return remove_block(c, step, note, reterr);

        r = write_block(c, json_get_string(note, "text"), reterr);
        if (r < 0)
                return r;

        return 1;
}

int block_undo(const Call *c, char **reterr) {
        return call_each_note(c, NOTE, undo_block, reterr);
}
