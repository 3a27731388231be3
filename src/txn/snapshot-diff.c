/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What differs between two snapshots, or between one and now, for people. Files may be other accounts': of their
 * contents only what the caller names is ever shown, and that has its limits. */

#include "snapshot.h"

#include <limits.h>
#include <string.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/text-diff.h"
#include "file-change.h"
#include "snapshot-internal.h"

#define SENTENCES_MAX 100U
#define PATHS_MAX 500U
#define CONTENT_SIZE_MAX (64U * 1024U)
#define DIFFS_SIZE_MAX (128U * 1024U) /* of all together */

typedef struct Diff {
        const char *before, *after; /* snapshots */
        const char *const *shown;
        json_t *list;
        size_t paths, size;
        const TreeEntry *last_old, *last_new; /* the contents that were compared last */
        char *last_hunks;
} Diff;

/* ---- contents ---- */

static bool is_shown(const Diff *d, const TreeEntry *e) {
        if (!e || !S_ISREG(e->st.st_mode))
                return false;
        for (const char *const *name = d->shown; *name; name++)
                if (streq(strrchr(e->path, '/') + 1, *name))
                        return true;
        return false;
}

/* NULL where it is no text, or a long one. */
static char *read_content(const char *snapshot, const TreeEntry *e) {
        _cleanup_free_ char *path = format("%s/" SNAPSHOT_FILES "%s", snapshot, e->path), *text = NULL;
        size_t size;

        if (read_file(path, CONTENT_SIZE_MAX, /* follow= */ false, &text, &size) < 0 || strlen(text) != size)
                return NULL;
        return TAKE_PTR(text);
}

/* NULL where nothing differs. Caller frees. */
static char *find_hunks(const Diff *d, const TreeEntry *a, const TreeEntry *b) {
        _cleanup_free_ char *old = read_content(d->before, a), *new = read_content(d->after, b), *diff = NULL;

        if (!old || !new || diff_texts(old, new, "", &diff) < 0)
                return NULL;
        return copy_or_null(strstr(diff, "@@ ")); /* the list has the names */
}

/* NULL where it is not to be shown, or nothing differs. The endpoints of all client folders change alike, and each
 * comparison starts a program. */
static const char *diff_contents(Diff *d, const TreeEntry *a, const TreeEntry *b) {
        if (!is_shown(d, a) || !is_shown(d, b))
                return NULL;

        if (!d->last_old || !streq(d->last_old->content, a->content) || !streq(d->last_new->content, b->content)) {
                free(d->last_hunks);
                d->last_hunks = find_hunks(d, a, b);
                d->last_old = a;
                d->last_new = b;
        }
        return d->last_hunks && d->size + strlen(d->last_hunks) <= DIFFS_SIZE_MAX ? d->last_hunks : NULL;
}

/* ---- differences ---- */

static void append_change(json_t *list, const FileChange *change) {
        json_array_append_new(list, record_write(file_change_type(), change));
}

/* Paths that differ alike are one entry of the list. */
static void add_diff_entry(Diff *d, const char *path, const char *what, const char *diff) {
        _cleanup_json_ json_t *name = json_string(path) ?: json_string("a file whose name is not UTF-8");
        char *paths[] = { (char *) json_string_value(name), NULL };
        json_t *entry;
        size_t i;

        json_array_foreach (d->list, i, entry)
                if (streq(json_get_string(entry, "what"), what) && streq(json_get_string(entry, "diff"), diff)) {
                        json_array_append(json_object_get(entry, "paths"), name);
                        return;
                }
        d->size += diff ? strlen(diff) : 0;
        append_change(d->list, &(FileChange){ .what = what, .paths = paths, .diff = diff });
}

static void compare(Diff *d, const TreeEntry *a, const TreeEntry *b) {
        const char *what = tree_file_change(a, b);

        if (!what || ++d->paths > PATHS_MAX)
                return;
        add_diff_entry(d, (a ?: b)->path, what, diff_contents(d, a, b));
}

int snapshot_diff(const char *before, const char *after, const char *const *shown, json_t **ret, Error **reterr) {
        _cleanup_(tree_freep) Tree *then = NULL, *now = NULL;
        _cleanup_json_ json_t *list = json_array();
        Diff d = { .before = before, .after = after, .shown = shown, .list = list };
        int r = snapshot_load(before, &then, NULL, reterr);
        size_t at[2] = { 0, 0 };
        const TreeEntry *a, *b;

        if (r < 0)
                return r;
        r = snapshot_load(after, &now, NULL, reterr);
        if (r < 0)
                return r;

        while (tree_next(then, now, at, &a, &b))
                compare(&d, a, b);
        free(d.last_hunks);
        if (d.paths > PATHS_MAX) {
                _cleanup_free_ char *more = format("%zu more files", d.paths - PATHS_MAX);

                append_change(list, &(FileChange){ .what = more });
        }
        *ret = TAKE_PTR(list);
        return 0;
}

/* ---- now ---- */

/* A program that writes a file again also gives it a new SELinux label, which is an extended attribute. */
static const char *find_difference(const TreeEntry *a, const TreeEntry *b, bool exact) {
        const char *what = tree_difference(a, b);

        if (!exact && (streq(what, TREE_TIME_DIFFERS) || streq(what, TREE_XATTRS_DIFFER)))
                return NULL;
        return what;
}

/* Returns NULL if nothing differs. Caller frees. */
static char *describe_difference(const TreeEntry *then, const TreeEntry *now, bool exact) {
        const char *what;

        if (!tree_is_there(then))
                return tree_is_there(now) ? format("%s is new", now->path) : NULL;
        if (!tree_is_there(now))
                return format("%s no longer exists", then->path);

        what = find_difference(then, now, exact);
        return what ? format("%s differs in its %s", then->path, what) : NULL;
}

static int compare_with_host(const char *path, bool exact, char ***ret_differences, Error **reterr) {
        _cleanup_strv_ char **differences = xcalloc(1, sizeof(char *)), **roots = NULL;
        _cleanup_(tree_freep) Tree *then = NULL, *now = NULL;
        size_t at[2] = { 0, 0 };
        const TreeEntry *a, *b;
        int count = 0, r;

        r = snapshot_load(path, &then, &roots, reterr);
        if (r < 0)
                return r;

        r = tree_read("", roots, NULL, &now, reterr);
        if (r < 0)
                return r;

        while (tree_next(then, now, at, &a, &b)) {
                _cleanup_free_ char *sentence = describe_difference(a, b, exact);

                if (sentence && ++count <= (int) SENTENCES_MAX)
                        strv_append(&differences, sentence);
        }

        *ret_differences = TAKE_PTR(differences);
        return count;
}

int snapshot_compare(const char *path, char ***ret_differences, Error **reterr) {
        return compare_with_host(path, /* exact= */ true, ret_differences, reterr);
}

int snapshot_compare_contents(const char *path, char ***ret_differences, Error **reterr) {
        return compare_with_host(path, /* exact= */ false, ret_differences, reterr);
}

int snapshot_add_changed(const char *path, char ***paths, Error **reterr) {
        _cleanup_(tree_freep) Tree *then = NULL, *now = NULL;
        _cleanup_strv_ char **roots = NULL;
        size_t at[2] = { 0, 0 };
        const TreeEntry *a, *b;
        int r;

        r = snapshot_load(path, &then, &roots, reterr);
        if (r < 0)
                return r;

        r = tree_read("", roots, NULL, &now, reterr);
        if (r < 0)
                return r;

        while (strv_length(*paths) < SENTENCES_MAX && tree_next(then, now, at, &a, &b)) {
                _cleanup_free_ char *shown = NULL;

                if (!tree_file_change(a, b) || strv_contains(*paths, (a ?: b)->path))
                        continue;

                shown = text_limit((a ?: b)->path, PATH_MAX, /* printable= */ true);
                strv_append(paths, shown);
        }
        return 0;
}
