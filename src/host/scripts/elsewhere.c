/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "elsewhere.h"

#include <assert.h>
#include <glob.h>
#include <inttypes.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/data-path.h"
#include "disk/roots.h"
#include "host/stage.h"
#include "protocol/displaced.h"
#include "protocol/method-files.h"
#include "sudo-logs.h"
#include "systemd/system-bus.h"
#include "txn/snapshot.h"

typedef struct ElsewhereNote {
        char *const *paths;
        bool units;     /* the script may install unit files */
        unsigned run;   /* how many scripts of the step have written in place before */
        uint64_t begun; /* in CLOCK_REALTIME; 0 in a note of 1.3.0 or earlier */
} ElsewhereNote;
DECLARE_RECORD_PART(ElsewhereNote, elsewhere_note);

DEFINE_RECORD(ElsewhereNote, elsewhere_note,
        FIELD(paths),
        FIELD(units),
        FIELD(run),
        FIELD(begun));

static const NoteKind note_kind = { "elsewhere", elsewhere_note_type };

/* Returns the folder that an absolute path is in. Caller frees. */
static char *folder_of(const char *path) {
        return xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
}

static int resolve_to_first_missing(const char *path, char **ret, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        int r;

        r = untrusted_path_resolve(path, &real, reterr);
        if (r < 0)
                return r;

        for (;;) {
                _cleanup_free_ char *folder = folder_of(real);

                if (path_exists(folder) != 0)
                        break;
                strcpy(real, folder);
        }
        *ret = TAKE_PTR(real);
        return 0;
}

/* No root of a snapshot may lie inside another. */
static void add_root(char ***paths, const char *real) {
        char **others = NULL;

        if (strv_covers(*paths, real))
                return;

        STRV_FOREACH (other, *paths)
                if (!path_is_below(*other, real))
                        strv_append(&others, *other);
        strv_append(&others, real);

        strv_free(*paths);
        *paths = others;
}

static bool overlaps(const char *real, const char *other) {
        _cleanup_free_ char *resolved = other ? realpath(other, NULL) : NULL;

        return resolved && (streq(real, "/") || path_is_below(real, resolved) || path_is_below(resolved, real));
}

/* Refuses a path with etcd's or dhetcd's data, whose writes would count as the script's and be undone. */
static int check_is_no_data(const char *real, const Config *config, Error **reterr) {
        const char *const places[] = { DH_ETCD_DATA_ROOT, DH_ETCD_DATA_PARENT, DHETCD_STATE_DIR,
                                       config->data_directory };
        DataPlace own;

        for (size_t i = 0; i < ELEMENTSOF(places); i++)
                if (overlaps(real, places[i]))
                        return fail(reterr, -EPERM, "WritePaths= has %s, which overlaps %s", real, places[i],
                                    advise_text("Name a narrower path"));
        if (data_place_find_own(&own, NULL) >= 0 && overlaps(real, own.path))
                return fail(reterr, -EPERM, "WritePaths= has %s, which overlaps etcd's data", real,
                            advise_text("Name a narrower path"));
        return 0;
}

int elsewhere_add(char ***paths, const char *path, const Config *config, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        int r;

        r = resolve_to_first_missing(path, &real, reterr);
        if (r < 0)
                return r;

        r = check_is_no_data(real, config, reterr);
        if (r < 0)
                return r;

        add_root(paths, real);
        return 0;
}

/* Adds the unit files, drop-ins and links that have "etcd" in their name, except dh-etcd's usual ones and dhetcd's own.
 * Links are not followed. /lib is searched too, because on Debian 11 it is not a link to /usr/lib. */
static void add_unit_files(char ***paths) {
        static const char patterns[] = "{/etc/systemd/system{,/*},{/usr,}/lib/systemd/system}/*etcd*";
        _cleanup_(globfree) glob_t found = {};

        (void) glob(patterns, GLOB_BRACE, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                _cleanup_free_ char *folder = folder_of(found.gl_pathv[i]), *real_folder = NULL, *real = NULL;

                if (strstr(found.gl_pathv[i], "dhetcd") || strv_covers(host_unit_files, found.gl_pathv[i]))
                        continue;

                real_folder = realpath(folder, NULL);
                if (!real_folder)
                        continue;

                real = format("%s%s", real_folder, strrchr(found.gl_pathv[i], '/'));
                add_root(paths, real);
        }
}

void elsewhere_add_units(char ***paths) {
        static const char *const folders[] = { "/usr/lib/systemd/system", "/lib/systemd/system" };

        STRV_FOREACH (file, host_unit_files)
                add_root(paths, *file);

        /* These make the folders writable, also for the undo. */
        for (size_t i = 0; i < ELEMENTSOF(folders); i++) {
                _cleanup_free_ char *folder = realpath(folders[i], NULL), *unit = NULL;

                if (!folder)
                        continue;

                unit = format("%s/" DH_ETCD_UNIT, folder);
                add_root(paths, unit);
        }
        add_unit_files(paths);
}

void elsewhere_folders(char *const *paths, char ***folders) {
        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *folder = NULL;
                struct stat st;

                folder = stat(*path, &st) >= 0 && S_ISDIR(st.st_mode) ? xstrdup(*path) : folder_of(*path);
                if (!strv_covers(*folders, folder))
                        strv_append(folders, folder);
        }
}

/* Returns STEP for the first run, and STEP.N for the others. Caller frees. */
static char *run_name(const char *step, unsigned run) {
        return run == 0 ? xstrdup(step) : format("%s.%u", step, run + 1);
}

static char *snapshot_path(const Call *c, const char *step, unsigned run) {
        _cleanup_free_ char *name = run_name(step, run);

        return format("%s/" SNAPSHOTS_FOLDER "/%s.%s", c->dir, name, note_kind.name);
}

/* Each run has its own snapshot, so what changes between two runs is not taken for a script's. */
int elsewhere_begin(const Call *c, char *const *paths, bool units, Error **reterr) {
        ElsewhereNote note = { .paths = paths, .units = units, .begun = now_real() };
        _cleanup_free_ char *path = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r;

        assert(paths);

        r = elsewhere_end(c, reterr); /* an earlier run may have been interrupted */
        if (r < 0)
                return r;

        for (;; note.run++) {
                free(path);
                path = snapshot_path(c, c->step, note.run);
                if (path_exists(path) <= 0)
                        break;
        }

        r = snapshot_take(path, paths, /* note= */ NULL, digest, reterr);
        if (r < 0)
                return r;

        _cleanup_free_ char *omitted = snapshot_omissions(path);
        if (omitted)
                call_event(c, EVENT_SNAPSHOT_INCOMPLETE, LOG_WARNING,
                           "The snapshot of WritePaths= before \"%s\" omits %s", c->step, omitted);

        return call_note(c, &note_kind, &note, reterr);
}

/* No script outlives a boot. Returns the time of the boot if it came after the script's start, and otherwise 0. */
static uint64_t boot_since(const Call *c, uint64_t begun) {
        uint64_t boot;

        if (begun == 0 || sd_bus_get_property_trivial(bus_current(c->bus), SYSTEMD_SERVICE, SYSTEMD_PATH,
                                                      SYSTEMD_MANAGER, "UserspaceTimestamp", NULL, 't', &boot) < 0)
                return 0;
        return boot > begun ? boot : 0;
}

/* What changes after this moment is somebody else's, and survives the undo. */
static int record_result(const Call *c, const char *step, const void *record, Error **reterr) {
        const ElsewhereNote *note = record;
        _cleanup_free_ char *path = snapshot_path(c, step, note->run), *name = run_name(step, note->run);
        _cleanup_(in_place_done) InPlace in_place = { .ended = boot_since(c, note->begun), .begun = note->begun };
        _cleanup_strv_ char **roots = NULL, **sudo_logs = sudo_logs_find(SUDOERS);
        int r;

        /* Unit files that the snapshot lacks are new. Other scripts have the snapshot's own roots. */
        if (note->units) {
                roots = strv_copy(note->paths);
                add_unit_files(&roots);
        }

        in_place.displaced = pool_format(&in_place.pool, DISPLACED_DIR "/%s/%s", c->job, name);
        in_place.spared = pool_texts(&in_place.pool, sudo_logs);

        r = snapshot_take_in_place(path, roots, &in_place, reterr);
        if (r < 0)
                return r;

        return call_forget_note(c, step, &note_kind, reterr);
}

int elsewhere_end(const Call *c, Error **reterr) {
        return call_each_note(c, &note_kind, record_result, reterr);
}

/* Each run of a script has its own snapshot, and the undo goes through them backwards. */
int elsewhere_copy(const Call *c, char *const *folders, const char *copies, char **ret_snapshot, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" SNAPSHOTS_FOLDER "/%s.%" PRIu64, c->dir, c->step, now_real());
        char digest[DIGEST_HEX_SIZE];
        int r;

        assert(folders);

        r = snapshot_take(path, folders, /* note= */ NULL, digest, reterr);
        if (r < 0)
                return r;

        r = remove_tree(copies);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", copies, strerror(-r));

        *ret_snapshot = TAKE_PTR(path);
        return snapshot_copy(*ret_snapshot, copies, reterr);
}

/* Most scripts change nothing here. Their snapshots would only be further copies of etcd's private keys. */
static int remove_if_unchanged(const char *snapshot, Error **reterr) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, snapshot);
        char before[DIGEST_HEX_SIZE], after[DIGEST_HEX_SIZE];
        int r;

        if (snapshot_describe(snapshot, before, NULL, NULL) < 0 || snapshot_describe(made, after, NULL, NULL) < 0 ||
            !streq(before, after))
                return 0;

        r = snapshot_remove(made, reterr);
        if (r < 0)
                return r;

        return snapshot_remove(snapshot, reterr);
}

int elsewhere_replace(const Call *c, const char *snapshot, const char *copies, Error **reterr) {
        _cleanup_strv_ char **kept = NULL;
        int r;

        r = snapshot_take_copy(snapshot, copies, NULL, reterr);
        if (r < 0)
                return r;

        r = snapshot_change(snapshot, &kept, reterr);
        stage_log_kept(c, kept);
        if (r < 0)
                return r;

        return remove_if_unchanged(snapshot, reterr);
}
