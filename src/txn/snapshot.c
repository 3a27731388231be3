/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "snapshot.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>

#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/record.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "snapshot-internal.h"

#define INFO "info"
#define INFO_SIZE_MAX (4U * 1024U * 1024U)

/* ---- the observer ---- */

static SnapshotObserver observer;
static void *observer_data;

void snapshot_set_observer(SnapshotObserver function, void *userdata) {
        observer = function;
        observer_data = userdata;
}

void snapshot_report_change(const char *path, const TreeEntry *from, const TreeEntry *to, bool undo) {
        if (!observer || !tree_file_change(from, to))
                return;

        observer(path, tree_is_file_or_link(from) ? from->content : NULL, tree_is_file_or_link(to) ? to->content : NULL,
                 undo, observer_data);
}

/* Tells the observer how SNAPSHOT.made differs from the snapshot. */
static int report_made(const char *path, Error **reterr) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, path);
        _cleanup_(tree_freep) Tree *before = NULL, *after = NULL;
        _cleanup_strv_ char **roots = NULL;
        size_t at[2] = { 0, 0 };
        const TreeEntry *a, *b;
        int r;

        r = snapshot_load(path, &before, NULL, reterr);
        if (r < 0)
                return r;
        r = snapshot_load(made, &after, &roots, reterr);
        if (r < 0)
                return r;

        while (tree_next(before, after, at, &a, &b))
                if (strv_covers(roots, (a ?: b)->path))
                        snapshot_report_change((a ?: b)->path, a, b, /* undo= */ false);
        return 0;
}

/* ---- info ---- */

typedef struct SnapshotInfo {
        Pool *pool;
        const char *digest, *note;
        const char *omitted; /* see snapshot_omissions() */
        uint64_t sequence;   /* orders the snapshots of one directory */
        char *const *roots;
        const json_t *contents; /* an array: each entry's digest, or null for an absent root */
} SnapshotInfo;
DECLARE_RECORD(SnapshotInfo, snapshot_info);

DEFINE_RECORD(SnapshotInfo, snapshot_info,
        FIELD(digest, .required = true),
        FIELD(note, .empty = EMPTY_NULL),
        FIELD(omitted),
        FIELD(sequence, .required = true),
        FIELD(roots, .required = true),
        FIELD(contents, .required = true));

DEFINE_RECORD(InPlace, in_place,
        FIELD(displaced, .required = true),
        FIELD(spared),
        FIELD(ended),
        FIELD(begun));

/* The caller calls snapshot_info_done() also after a failure. */
static int read_info(const char *path, SnapshotInfo *ret, Error **reterr) {
        _cleanup_free_ char *file = format("%s/" INFO, path), *text = NULL;
        _cleanup_json_ json_t *json = NULL;
        int r;

        r = read_file(file, INFO_SIZE_MAX, /* follow= */ false, &text, NULL);
        if (r == -ENOENT)
                return fail(reterr, r, "the snapshot %s does not exist", path);
        if (r < 0)
                return fail_to_read(reterr, r, file, INFO_SIZE_MAX);

        json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        r = record_take_format(json, file, reterr);
        if (r < 0)
                return r;

        r = snapshot_info_read(json, ret, NULL);
        if (r < 0 || strlen(ret->digest) != DIGEST_HEX_SIZE - 1 || !json_is_array(ret->contents))
                return fail(reterr, -EBADMSG, "%s is damaged; nothing is restored from it", file);
        return 0;
}

static int write_info(const char *path, const Tree *t, char *const *roots, const char *note, uint64_t sequence,
                      char ret_digest[static DIGEST_HEX_SIZE], Error **reterr) {
        _cleanup_json_ json_t *json = NULL, *stored = NULL, *contents = json_array();
        _cleanup_free_ char *file = format("%s/" INFO, path), *text = NULL, *omitted = NULL;
        int r;

        STRV_FOREACH (root, roots)
                if (!text_is_utf8(*root))
                        return fail(reterr, -EINVAL, "the path %s is not UTF-8", *root);

        tree_digest(t, ret_digest);

        for (size_t i = 0; i < t->n; i++) {
                const TreeEntry *e = t->entries + i;

                json_array_append_new(contents, tree_is_there(e) ? json_string(e->content) : json_null());
        }

        if (t->n_omitted > 1)
                omitted = format("%s and at least %zu more", t->first_omitted, t->n_omitted - 1);

        json = snapshot_info_write(&(SnapshotInfo){ .digest = ret_digest,
                                                    .note = note,
                                                    .omitted = omitted ?: t->first_omitted,
                                                    .sequence = sequence,
                                                    .roots = roots,
                                                    .contents = contents });
        stored = record_with_format(json);
        r = json_encode(stored, JSON_INDENT(1) | JSON_SORT_KEYS, &text, reterr);
        if (r < 0)
                return r;

        r = write_file_durable(file, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", file, strerror(-r));
        return 0;
}

/* ---- taking ---- */

/* With `copy` also a copy, which has to be as good as new. Without it no content is read: one that cannot be is no
 * obstacle to the others. */
static int load_snapshot_tree(const char *path, const TreeCopy *copy, Tree **ret, char ***ret_roots, Error **reterr) {
        _cleanup_free_ char *files = format("%s/" SNAPSHOT_FILES, path);
        _cleanup_(tree_freep) Tree *t = NULL;
        _cleanup_(snapshot_info_done) SnapshotInfo info = {};
        int r;

        r = read_info(path, &info, reterr);
        if (r < 0)
                return r;

        if (copy)
                r = tree_read(files, info.roots, copy, &t, reterr);
        else
                r = tree_list(files, info.roots, &t, reterr);
        if (r < 0)
                return r;
        if (json_array_size(info.contents) != t->n)
                return fail(reterr, -EBADMSG, "%s is damaged; nothing is restored from it", path);

        for (size_t i = 0; i < t->n; i++) {
                TreeEntry *e = t->entries + i;
                const json_t *item = json_array_get(info.contents, i);
                const char *content = json_string_value(item) ?: "";

                /* A root whose copy is lost is none that was absent: an undo would remove it from the host. */
                if (tree_is_there(e) != json_is_string(item) || (copy && !streq(e->content, content)))
                        return fail(reterr, -EBADMSG, "%s%s is damaged", files, e->path);
                (void) snprintf(e->content, sizeof(e->content), "%s", content);
        }
        if (ret_roots)
                *ret_roots = strv_copy(info.roots);

        *ret = TAKE_PTR(t);
        return 0;
}

int snapshot_load(const char *path, Tree **ret, char ***ret_roots, Error **reterr) {
        return load_snapshot_tree(path, NULL, ret, ret_roots, reterr);
}

/* All of a directory, the newest first, and the number of that. */
static int list_all(const char *dir, char ***ret, uint64_t *ret_newest, Error **reterr) {
        _cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL, **list = NULL;
        int r;

        *ret_newest = 0;
        if (fd < 0 && errno == ENOENT)
                return 0;
        r = fd < 0 ? -errno : list_directory(fd, SIZE_MAX, &names);
        if (r < 0)
                return fail(reterr, r, "%s cannot be listed: %s", dir, strerror(-r));
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", dir, *name);
                _cleanup_(snapshot_info_done) SnapshotInfo info = {};
                uint64_t sequence;

                r = read_info(path, &info, reterr);
                if (r == -ENOENT)
                        continue;
                if (r < 0)
                        return r;
                sequence = info.sequence;
                if (*ret_newest < sequence)
                        *ret_newest = sequence;
                /* The number makes them sort as they should. */
                strv_appendf(&list, "%020" PRIu64 "%s", UINT64_MAX - sequence, path);
        }
        strv_sort(list);
        STRV_FOREACH (item, list)
                memmove(*item, *item + 20, strlen(*item + 20) + 1);
        *ret = TAKE_PTR(list);
        return 0;
}

int snapshot_list(const char *dir, bool made, char ***ret, Error **reterr) {
        _cleanup_strv_ char **all = NULL, **list = NULL;
        uint64_t newest;
        int r = list_all(dir, &all, &newest, reterr);

        STRV_FOREACH (path, all) {
                char *suffix = strstr(strrchr(*path, '/'), SNAPSHOT_MADE);

                if (made != (suffix != NULL))
                        continue;
                if (suffix)
                        *suffix = '\0';
                strv_append(&list, *path);
        }
        if (r >= 0)
                *ret = TAKE_PTR(list);
        return r;
}

static int store_snapshot(const char *path, const char *at, char *const *roots, const char *note,
                          char ret_digest[static DIGEST_HEX_SIZE], Error **reterr) {
        _cleanup_free_ char *files = format("%s/" SNAPSHOT_FILES, path), *like_at = NULL,
                            *dir = xstrndup(path, (size_t) (strrchr(path, '/') - path));
        _cleanup_(tree_freep) Tree *t = NULL, *like = NULL;
        TreeCopy copy = { .to = files, .sync = true };
        _cleanup_strv_ char **before = NULL;
        uint64_t newest;
        int r = snapshot_describe(path, ret_digest, NULL, reterr);

        if (r >= 0) {
                r = fsync_parent(files); /* who wrote its info may have died between the rename and this */
                return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", path, strerror(-r)) : 0;
        }
        if (r == -ENOENT)
                r = list_all(dir, &before, &newest, reterr);
        if (r < 0)
                return r;
        r = remove_tree(path);
        if (r >= 0)
                r = mkdir_durable(path, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", path, strerror(-r));
        if (before && snapshot_load(before[0], &like, NULL, NULL) >= 0) {
                like_at = format("%s/" SNAPSHOT_FILES, before[0]);
                copy.like = like;
                copy.like_at = like_at;
        }
        r = tree_read(at, roots, &copy, &t, reterr);
        if (r >= 0)
                r = write_info(path, t, roots, note, newest + 1, ret_digest, reterr);
        return r < 0 ? r : 1;
}

int snapshot_take(const char *path, char *const *roots, const char *note, char ret_digest[static DIGEST_HEX_SIZE],
                  Error **reterr) {
        return store_snapshot(path, "", roots, note, ret_digest, reterr);
}

static int store_made(const char *path, const char *at, char *const *roots, const char *note, Error **reterr) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, path);
        _cleanup_(snapshot_info_done) SnapshotInfo info = {};
        char digest[DIGEST_HEX_SIZE];
        int r;

        r = read_info(path, &info, reterr);
        if (r < 0)
                return r;

        r = store_snapshot(made, at, roots ?: info.roots, note, digest, reterr);
        if (r <= 0 || *at)
                return r;

        /* The roots were changed in place, so snapshot_change() will not report these files. */
        r = report_made(path, reterr);
        if (r < 0)
                return r;
        return 1;
}

int snapshot_take_copy(const char *path, const char *at, char *const *roots, Error **reterr) {
        return store_made(path, at, roots, /* note= */ NULL, reterr);
}

int snapshot_take_in_place(const char *path, char *const *roots, const InPlace *in_place, Error **reterr) {
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ char *note = NULL;
        int r;

        assert(in_place && in_place->displaced);

        json = in_place_write(in_place);
        r = json_encode(json, JSON_COMPACT, &note, reterr);
        if (r < 0)
                return r;

        return store_made(path, "", roots, note, reterr);
}

int snapshot_copy(const char *path, const char *to, Error **reterr) {
        _cleanup_(tree_freep) Tree *t = NULL;

        return load_snapshot_tree(path, &(TreeCopy){ .to = to }, &t, NULL, reterr);
}

int snapshot_copy_part(const char *path, const char *part, const char *to, Error **reterr) {
        _cleanup_free_ char *real = realpath(path, NULL), *files = NULL, *folder = NULL;
        _cleanup_(tree_freep) Tree *t = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (!real)
                return fail(reterr, -errno, "the snapshot %s cannot be read: %s", path, strerror(errno));

        files = format("%s/" SNAPSHOT_FILES, real);
        folder = format("%s/" SNAPSHOT_FILES "%.*s", real, (int) (strrchr(part, '/') - part), part);

        fd = untrusted_path_open(folder);
        if (fd < 0)
                return 0;

        return tree_read(files, (char *const[]){ (char *) part, NULL }, &(TreeCopy){ .to = to }, &t, reterr);
}

int snapshot_copy_now(char *const *roots, const char *to, Error **reterr) {
        _cleanup_(tree_freep) Tree *t = NULL;

        return tree_read("", roots, &(TreeCopy){ .to = to }, &t, reterr);
}

/* ---- what is known of one ---- */

int snapshot_digest_now(char *const *roots, char ret_digest[static DIGEST_HEX_SIZE], Error **reterr) {
        _cleanup_(tree_freep) Tree *t = NULL;
        int r = tree_read("", roots, NULL, &t, reterr);

        if (r < 0)
                return r;

        tree_digest(t, ret_digest);
        return 0;
}

int snapshot_describe(const char *path, char ret_digest[static DIGEST_HEX_SIZE], char **ret_note, Error **reterr) {
        _cleanup_(snapshot_info_done) SnapshotInfo info = {};
        int r = read_info(path, &info, reterr);

        if (r < 0)
                return r;
        strcpy(ret_digest, info.digest);
        if (ret_note)
                *ret_note = copy_or_null(info.note);
        return 0;
}

char *snapshot_omissions(const char *path) {
        _cleanup_(snapshot_info_done) SnapshotInfo info = {};

        if (read_info(path, &info, NULL) < 0)
                return NULL;
        return copy_or_null(info.omitted);
}

int snapshot_list_displaced(const char *dir, char ***ret, Error **reterr) {
        _cleanup_(tree_freep) Tree *t = NULL;
        _cleanup_strv_ char **list = NULL;
        int r;

        r = tree_list("", (char *const[]){ (char *) dir, NULL }, &t, reterr);
        if (r < 0)
                return r;

        for (const TreeEntry *e = t->entries; e < t->entries + t->n; e++)
                if (tree_is_there(e) && !S_ISDIR(e->st.st_mode))
                        strv_append(&list, e->path);

        *ret = TAKE_PTR(list);
        return 0;
}

int snapshot_directories(const char *path, char ***ret, Error **reterr) {
        _cleanup_strv_ char **roots = NULL, **list = NULL;
        _cleanup_(tree_freep) Tree *t = NULL;
        int r = snapshot_load(path, &t, &roots, reterr);

        STRV_FOREACH (root, roots) {
                const TreeEntry *e = tree_find(t, *root);
                size_t n = e && S_ISDIR(e->st.st_mode) ? strlen(*root) : (size_t) (strrchr(*root, '/') - *root);
                _cleanup_free_ char *dir = xstrndup(*root, n ?: 1);

                strv_append_once(&list, dir);
        }
        if (r >= 0)
                *ret = TAKE_PTR(list);
        return r;
}

/* ---- removing ---- */

int snapshot_remove(const char *path, Error **reterr) {
        _cleanup_free_ char *info = format("%s/" INFO, path);
        int r = unlink_durable(info);

        if (r >= 0)
                r = remove_tree(path);
        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", path, strerror(-r)) : 0;
}

int snapshot_remove_unfinished(const char *dir, Error **reterr) {
        _cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;
        int r = fd < 0 ? -errno : list_directory(fd, SIZE_MAX, &names);

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", dir, *name), *info = format("%s/" INFO, path);

                r = path_exists(info);
                if (r == 0)
                        r = remove_tree(path);
                if (r < 0)
                        break;
        }
        return r < 0 && r != -ENOENT ? fail(reterr, r, "%s cannot be cleaned up: %s", dir, strerror(-r)) : 0;
}
