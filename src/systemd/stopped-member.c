/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "stopped-member.h"

#include <sys/stat.h>
#include <unistd.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "protocol/method-files.h"

#define RUNTIME_FOLDER "/run/systemd/system/" DH_ETCD_UNIT ".d"
#define RUNTIME_PATH RUNTIME_FOLDER "/zz-dhetcd-stopped.conf"
#define BLOCK_SIZE_MAX 4096U
#define NOTES DHETCD_HOST_DIR "/%s/" NOTES_FOLDER
#define UNITS_PATH DHETCD_HOST_DIR "/stopped-units.json"

/* What a job has found in place of its block across boots. The block is the job's own while it has this note. */
typedef struct BlockNote {
        Pool *pool;
        const char *text; /* the drop-in of an earlier job */
        bool folder;      /* START_BLOCK_FOLDER existed */
} BlockNote;
DECLARE_RECORD(BlockNote, block_note);

DEFINE_RECORD(BlockNote, block_note,
        FIELD(text, .empty = EMPTY_NULL),
        FIELD(folder));

DEFINE_RECORD(StoppedUnits, stopped_units,
        FIELD(units));

/* Returns 1, or 0 if the job has no note. */
static int find_note(const char *job, BlockNote *ret, Error **reterr) {
        _cleanup_free_ char *path = format(NOTES "/job.block", job);
        int r;

        r = block_note_load(path, ret, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;
        return 1;
}

static int make_note(const char *job, Error **reterr) {
        _cleanup_free_ char *folder = format(NOTES, job), *path = format(NOTES "/job.block", job), *text = NULL;
        int r;

        if (path_exists(path) > 0)
                return 0;

        r = read_file(START_BLOCK_PATH, BLOCK_SIZE_MAX, /* follow= */ false, &text, NULL);
        if (r < 0 && r != -ENOENT)
                return fail_to_read(reterr, r, START_BLOCK_PATH, BLOCK_SIZE_MAX);

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));

        return block_note_save(path, &(BlockNote){ .text = text, .folder = path_exists(START_BLOCK_FOLDER) > 0 },
                               reterr);
}

int drop_in_write(const char *folder, const char *path, const char *text, Error **reterr) {
        int r;

        r = mkdir_durable(folder, 0755);
        if (r > 0 && chmod(folder, 0755) < 0) /* The umask has closed the new directory to other users. */
                r = -errno;
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));

        r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        return 0;
}

static int remove_file(const char *path, Error **reterr) {
        int r;

        r = unlink_durable(path);
        if (r < 0 && r != -ENOENT)
                return fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r));
        return 0;
}

const char *start_block_path(BlockScope scope) {
        return scope == BLOCK_UNTIL_BOOT ? RUNTIME_PATH : START_BLOCK_PATH;
}

int start_block_set(const char *job, BlockScope scope, Error **reterr) {
        const char *path = start_block_path(scope);
        _cleanup_free_ char *text = NULL;
        int r;

        text = format("# dhetcd's job %s works on etcd's data, and removes this file when etcd may start again.\n"
                      "[Unit]\nAssertPathExists=!%s\n",
                      job, path);
        if (scope == BLOCK_UNTIL_BOOT)
                return drop_in_write(RUNTIME_FOLDER, path, text, reterr);

        r = make_note(job, reterr);
        if (r < 0)
                return r;

        return drop_in_write(START_BLOCK_FOLDER, path, text, reterr);
}

int start_block_adopt(const char *job, Error **reterr) {
        if (path_exists(START_BLOCK_PATH) == 0)
                return 0;

        return make_note(job, reterr);
}

static int lift_until_boot(Error **reterr) {
        int r;

        if (path_exists(RUNTIME_PATH) == 0)
                return 0;

        r = remove_file(RUNTIME_PATH, reterr);
        if (r < 0)
                return r;

        (void) rmdir(RUNTIME_FOLDER);
        return 1;
}

int start_block_lift(const char *job, BlockScope scope, Error **reterr) {
        _cleanup_(block_note_done) BlockNote note = {};
        int lifted, r;

        lifted = lift_until_boot(reterr);
        if (lifted < 0 || scope == BLOCK_UNTIL_BOOT)
                return lifted;

        r = find_note(job, &note, reterr);
        if (r < 0)
                return r;
        if (r == 0)
                return lifted;

        r = remove_file(START_BLOCK_PATH, reterr);
        if (r < 0)
                return r;

        if (!note.folder && rmdir(START_BLOCK_FOLDER) >= 0)
                (void) (fsync_parent(START_BLOCK_FOLDER) < 0);
        return 1;
}

int start_block_undo(const char *job, Error **reterr) {
        _cleanup_(block_note_done) BlockNote note = {};
        int r;

        r = find_note(job, &note, reterr);
        if (r < 0)
                return r;
        if (!note.text)
                return start_block_lift(job, BLOCK_ACROSS_BOOTS, reterr);

        r = drop_in_write(START_BLOCK_FOLDER, START_BLOCK_PATH, note.text, reterr);
        if (r < 0)
                return r;

        r = lift_until_boot(reterr);
        if (r < 0)
                return r;
        return 1;
}

int stopped_units_find(StoppedUnits *ret, Error **reterr) {
        int r;

        r = stopped_units_load(UNITS_PATH, ret, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;
        return 1;
}

int stopped_units_add(char *const *units, Error **reterr) {
        _cleanup_(stopped_units_done) StoppedUnits earlier = {};
        _cleanup_strv_ char **all = NULL;
        int r;

        if (!units)
                return 0;

        r = stopped_units_find(&earlier, reterr);
        if (r < 0)
                return r;

        all = strv_copy(units);

        STRV_FOREACH (unit, earlier.units)
                strv_append_once(&all, *unit);
        return stopped_units_save(UNITS_PATH, &(StoppedUnits){ .units = all }, reterr);
}

int stopped_units_forget(Error **reterr) {
        return remove_file(UNITS_PATH, reterr);
}
