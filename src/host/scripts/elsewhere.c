/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "elsewhere.h"

#include <assert.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/files/untrusted-path.h"
#include "basic/string-util.h"
#include "host/request.h"
#include "txn/snapshot.h"

#define NOTE "elsewhere"

/* Returns the folder that an absolute path is in. Caller frees. */
static char *folder_of(const char *path) {
        return strndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
}

static int resolve_to_first_missing(const char *path, char **ret, char **reterr) {
        _cleanup_free_ char *real = NULL;
        int r;

        r = untrusted_path_resolve(path, &real, reterr);
        if (r < 0)
                return r;

        for (;;) {
                _cleanup_free_ char *folder = folder_of(real);

                if (!folder)
                        return -ENOMEM;
                if (path_exists(folder) != 0)
                        break;
                strcpy(real, folder);
        }
        *ret = TAKE_PTR(real);
        return 0;
}

int elsewhere_add(char ***paths, const char *path, char **reterr) {
        _cleanup_strv_ char **others = NULL;
        _cleanup_free_ char *real = NULL;
        int r;

        r = resolve_to_first_missing(path, &real, reterr);
        if (r < 0)
                return r;
        if (strv_covers(*paths, real))
                return 0;

        /* No root of a snapshot may lie inside another. */
        STRV_FOREACH (other, *paths)
                if (!path_is_below(*other, real) && strv_append(&others, *other) < 0)
                        return -ENOMEM;
        r = strv_append(&others, real);
        if (r < 0)
                return r;

        strv_free(*paths);
        *paths = TAKE_PTR(others);
        return 0;
}

int elsewhere_folders(char *const *paths, char ***folders) {
        STRV_FOREACH (path, paths) {
                _cleanup_free_ char *folder = NULL;
                struct stat st;

                folder = stat(*path, &st) >= 0 && S_ISDIR(st.st_mode) ? strdup(*path) : folder_of(*path);
                if (!folder)
                        return -ENOMEM;
                if (!strv_contains(*folders, folder) && strv_append(folders, folder) < 0)
                        return -ENOMEM;
        }
        return 0;
}

static char *snapshot_path(const Call *c, const char *step) {
        return format("%s/" SNAPSHOTS_FOLDER "/%s." NOTE, c->dir, step);
}

int elsewhere_begin(const Call *c, char *const *paths, char **reterr) {
        _cleanup_free_ char *path = snapshot_path(c, c->step), *made = NULL;
        _cleanup_json_ json_t *note = json_object();
        char digest[DIGEST_HEX_SIZE];
        int r;

        assert(paths);

        if (!path || !note)
                return -ENOMEM;
        made = format("%s" SNAPSHOT_MADE, path);
        if (!made)
                return -ENOMEM;

        r = snapshot_take(path, paths, /* note= */ NULL, digest, reterr);
        if (r < 0)
                return r;

        r = call_note(c, NOTE, note, reterr);
        if (r < 0)
                return r;

        return snapshot_remove(made, reterr); /* of an earlier script of this step */
}

/* What changes after this moment is somebody else's, and survives the undo. */
static int record_result(const Call *c, const char *step, const json_t *note, char **reterr) {
        _cleanup_free_ char *path = snapshot_path(c, step);
        int r;

        if (!path)
                return -ENOMEM;

        r = snapshot_take_copy(path, "", /* roots= */ NULL, reterr);
        if (r < 0)
                return r;

        return call_forget_note(c, step, NOTE, reterr);
}

int elsewhere_end(const Call *c, char **reterr) {
        return record_result(c, c->step, NULL, reterr);
}

int elsewhere_end_all(const Call *c, char **reterr) {
        return call_each_note(c, NOTE, record_result, reterr);
}
