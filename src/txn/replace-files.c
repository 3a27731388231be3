/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Changing roots a file at a time. What is to be done is the difference of two manifests; what may be done, each path
 * as it is now decides: one that is as in neither of the two is somebody else's change, and stays. */

#include "snapshot.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdbool.h>
#include <string.h>
#include <sys/random.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/replaceable.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "snapshot-internal.h"

#define UNFINISHED ".dhetcd-new-" /* and a random number: a file or link that is about to be renamed into place */
#define CHANGED_MEANWHILE "%s was changed by somebody else during the job"

/* 1.3.0 began the note of a change in place with this line. Each other line is a path that the undo may revert. */
#define OWN_PATHS "in place\n"

/* A path that differs; NULL, or an absent root: nothing is there. */
typedef struct Difference {
        const TreeEntry *from, *to;
        struct timespec directory_time; /* of the one that it is in, before anything is changed */
} Difference;

typedef struct Change {
        Tree *from, *to;
        char *from_at, *to_at; /* where their files are */
        Difference *items;
        size_t n;
        bool undo;
        char *own_paths; /* a note that begins with OWN_PATHS, or NULL */
        InPlace in_place;
        char ***kept; /* paths that are left alone; without it, and no undo, nothing may be */
        int changed;

        char *dir; /* the directory that is worked in, open */
        int dir_fd;
        bool dirty;
        char unfinished[sizeof(UNFINISHED) + 16]; /* nobody can take a name that they do not know */
} Change;

static void change_done(Change *c) {
        free(c->items);
        free(c->from_at);
        free(c->to_at);
        free(c->own_paths);
        in_place_done(&c->in_place);
        tree_free(c->from);
        tree_free(c->to);
        free(c->dir);
        closep(&c->dir_fd);
}

/* The same file, link or directory, whoever owns it. */
static bool has_same_content(const TreeEntry *a, const TreeEntry *b) {
        if (!tree_is_there(a) || !tree_is_there(b))
                return tree_is_there(a) == tree_is_there(b);
        return (a->st.st_mode & S_IFMT) == (b->st.st_mode & S_IFMT) && streq(a->content, b->content);
}

/* The time of a directory changes with everything in it. */
static bool is_same(const TreeEntry *a, const TreeEntry *b) {
        const char *difference;

        if (!tree_is_there(a) || !tree_is_there(b))
                return tree_is_there(a) == tree_is_there(b);
        difference = tree_difference(a, b);
        return !difference || (S_ISDIR(a->st.st_mode) && streq(difference, TREE_TIME_DIFFERS));
}

/* `roots`: what NAME.made is of, which may be less than the snapshot. */
static void find_differences(Change *c, char *const *roots) {
        size_t at[2] = { 0, 0 };
        Difference d = {};

        c->items = xcalloc(c->from->n + c->to->n + 1, sizeof(Difference));
        while (tree_next(c->from, c->to, at, &d.from, &d.to))
                if (!is_same(d.from, d.to) && strv_covers(roots, (d.from ?: d.to)->path))
                        c->items[c->n++] = d;
}

/* ---- one path ---- */

static int leave_directory(Change *c) {
        int r = 0;

        if (c->dirty)
                r = fsync(c->dir_fd) < 0 ? -errno : 0;
        c->dirty = false;
        closep(&c->dir_fd);
        c->dir_fd = -EBADF;
        free(c->dir);
        c->dir = NULL;
        return r;
}

/* Opens the directory that holds the path; with `make`, one that is not there is made. 0: it is the one worked in. */
static int enter_directory(Change *c, const char *path, bool make) {
        _cleanup_free_ char *dir = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
        int r;

        if (streq(dir, c->dir))
                return 0;
        r = leave_directory(c);
        if (r < 0)
                return r;
        r = untrusted_path_open(dir);
        if (r == -ENOENT && make) {
                r = untrusted_path_make(dir, 0755);
                if (r >= 0)
                        r = untrusted_path_open(dir);
        }
        if (r < 0)
                return r;
        c->dir_fd = r;
        c->dir = TAKE_PTR(dir);
        return 1;
}

static int make_directory(Change *c, const char *name, const TreeEntry *now, const TreeEntry *to) {
        bool directory = S_ISDIR(now->st.st_mode);
        _cleanup_close_ int fd = -EBADF;

        if (tree_is_there(now) && !directory && unlinkat(c->dir_fd, name, 0) < 0)
                return -errno;
        if (!directory && mkdirat(c->dir_fd, name, 0700) < 0)
                return -errno;
        fd = openat(c->dir_fd, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        return fd < 0 ? -errno : tree_set_metadata(c->to_at, to, fd);
}

/* What processes that died in it left in the directory. A folder of such a name is somebody else's. */
static int remove_unfinished_leaves(int dir_fd) {
        _cleanup_strv_ char **names = NULL;
        int r = list_directory(dir_fd, SIZE_MAX, &names);

        STRV_FOREACH (name, names)
                if (strncmp(*name, UNFINISHED, strlen(UNFINISHED)) == 0 && unlinkat(dir_fd, *name, 0) < 0 &&
                    errno != ENOENT && errno != EISDIR)
                        return -errno;
        return r;
}

/* Made beside it, synced, then renamed, so that its name leads to the old or to the new one at every instant. */
static int replace_leaf(Change *c, const char *name, const TreeEntry *to) {
        int r = tree_put_leaf(c->to_at, to, c->dir_fd, c->unfinished);

        if (r >= 0 && renameat(c->dir_fd, c->unfinished, c->dir_fd, name) < 0)
                r = -errno;
        if (r < 0)
                (void) unlinkat(c->dir_fd, c->unfinished, 0);
        return r;
}

/* -ENOTEMPTY where a directory has to go that has something in it. */
static int make_it(Change *c, const char *name, const TreeEntry *now, const TreeEntry *to) {
        bool directory = S_ISDIR(now->st.st_mode);

        if (tree_is_there(to) && S_ISDIR(to->st.st_mode))
                return make_directory(c, name, now, to);
        if (directory && unlinkat(c->dir_fd, name, AT_REMOVEDIR) < 0)
                return errno == EEXIST ? -ENOTEMPTY : -errno;
        if (tree_is_there(to))
                return replace_leaf(c, name, to);
        return !directory && unlinkat(c->dir_fd, name, 0) < 0 ? -errno : 0;
}

/* Somebody else has changed it, or put something into it. */
static void keep_path(Change *c, const char *path) {
        if (c->kept && !strv_contains(*c->kept, path))
                strv_append(c->kept, path);
}

static bool is_earlier(const struct timespec *a, const struct timespec *b) {
        return a->tv_sec < b->tv_sec || (a->tv_sec == b->tv_sec && a->tv_nsec < b->tv_nsec);
}

static struct timespec time_of(uint64_t usec) {
        return (struct timespec){ (time_t) (usec / USEC_PER_SEC), (long) (usec % USEC_PER_SEC) * 1000 };
}

static bool is_listed(const char *lines, const char *path) {
        size_t n = strlen(path);

        for (const char *line = strchr(lines, '\n'); line; line = strchr(line + 1, '\n'))
                if (strncmp(line + 1, path, n) == 0 && line[n + 1] == '\n')
                        return true;
        return false;
}

/* Returns whether a difference that arose in place is known to be somebody else's. */
static bool is_foreign(const Change *c, const Difference *d, const TreeEntry *now) {
        const char *path = (d->to ?: d->from)->path;
        const TreeEntry *made = d->from;
        const struct timespec begun = time_of(c->in_place.begun), ended = time_of(c->in_place.ended);

        if (c->own_paths)
                return !is_listed(c->own_paths, path);
        if (strv_covers(c->in_place.spared, path))
                return true;
        if (c->in_place.ended == 0 || !tree_is_there(made) || S_ISDIR(made->st.st_mode))
                return false;

        /* A later chmod or chown leaves the time of the content as it is, and "cp -p" or "mv" brings an old one. Then
         * only the time of the inode tells when the file was changed. */
        if (has_same_content(now, d->to) || is_earlier(&made->st.st_mtim, &begun))
                return is_earlier(&ended, &now->st.st_ctim);
        return is_earlier(&ended, &made->st.st_mtim);
}

/* The file has the content of its copy in SNAPSHOT.made. A link to that copy needs no room on the disk, and no access
 * to a folder of another account. */
static int keep_displaced(const Change *c, const char *path) {
        _cleanup_free_ char *from = format("%s%s", c->from_at, path), *to = format("%s%s", c->in_place.displaced, path);
        _cleanup_free_ char *folder = xstrndup(to, (size_t) (strrchr(to, '/') - to));
        int r;

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return r;
        if (linkat(AT_FDCWD, from, AT_FDCWD, to, 0) < 0 && errno != EEXIST)
                return -errno;

        return fsync_parent(to);
}

static bool loses_content(const TreeEntry *now, const TreeEntry *to) {
        return tree_is_there(now) && !S_ISDIR(now->st.st_mode) && !has_same_content(now, to);
}

/* Returns 1 if the entries below the path must be removed first. */
static int change_path(Change *c, const Difference *d, Error **reterr) {
        const char *path = (d->to ?: d->from)->path, *name = strrchr(path, '/') + 1;
        TreeEntry now;
        int r;

        r = enter_directory(c, path, tree_is_there(d->to));
        if ((r == -ENOENT || r == -ENOTDIR) && !tree_is_there(d->to))
                return 0;
        if (r > 0)
                r = remove_unfinished_leaves(c->dir_fd);
        if (r >= 0)
                r = tree_inspect(c->dir_fd, name, path, &now, reterr);
        if (r < 0)
                return fail(reterr, r, "%s cannot be changed: %s", path, strerror(-r));
        if (is_same(&now, d->to))
                return 0;
        if (!has_same_content(&now, d->from) && !has_same_content(&now, d->to)) {
                if (!(c->undo || c->kept))
                        return fail(reterr, -EAGAIN, CHANGED_MEANWHILE, path);

                keep_path(c, path);
                return 0;
        }
        if (is_foreign(c, d, &now)) {
                keep_path(c, path);
                return 0;
        }
        if (c->in_place.displaced && loses_content(&now, d->to)) {
                r = keep_displaced(c, path);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be kept in %s: %s", path, c->in_place.displaced,
                                    strerror(-r));
        }

        r = make_it(c, name, &now, d->to);
        if (r == -ENOTEMPTY) {
                if (tree_is_there(d->to))
                        return 1;

                keep_path(c, path);
                return 0;
        }
        if (r == -EBADMSG)
                return fail(reterr, r, "%s: its saved content is damaged; restore it from a backup of this host", path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be changed: %s", path, strerror(-r));
        snapshot_report_change(path, &now, d->to, c->undo);
        c->dirty = true;
        c->changed++;
        return 0;
}

/* ---- all of them ---- */

static void note_times(Change *c) {
        for (size_t i = 0; i < c->n; i++) {
                const char *path = (c->items[i].to ?: c->items[i].from)->path;
                _cleanup_free_ char *dir = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
                struct stat st;

                c->items[i].directory_time = lstat(dir, &st) == 0 ? st.st_mtim : (struct timespec){ INT64_MAX, 0 };
        }
}

/* Every directory in which something was changed, also by a process that died in it: an undo gives it its old time
 * back, and a new one has that of the copy. Where this undo failed at first, one of an earlier step may have given it a
 * time that is older still, which it keeps. */
static int restore_times(const Change *c) {
        for (size_t i = c->n; i > 0; i--) {
                const char *path = (c->items[i - 1].to ?: c->items[i - 1].from)->path;
                _cleanup_free_ char *dir = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
                const TreeEntry *e = tree_find(c->to, dir);
                struct timespec times[2] = { { .tv_nsec = UTIME_OMIT } };
                _cleanup_close_ int fd = -EBADF;

                if (!e || !S_ISDIR(e->st.st_mode) || (!c->undo && tree_find(c->from, dir)))
                        continue;
                times[1] = e->st.st_mtim;
                if (c->undo && is_earlier(&c->items[i - 1].directory_time, &e->st.st_mtim))
                        times[1] = c->items[i - 1].directory_time;
                fd = untrusted_path_open(dir);
                if (fd == -ENOENT || fd == -ENOTDIR)
                        continue; /* somebody else has removed it */
                if (fd < 0 || futimens(fd, times) < 0 || fsync(fd) < 0)
                        return fd < 0 ? fd : -errno;
        }
        return 0;
}

/* First what is to be there, a directory before what is in it; then what is to go, the other way round; then what had
 * to wait for that. The first failure is returned, and the others are done all the same. */
static int change_all(Change *c, Error **reterr) {
        bool waits = false;
        int result = 0, r;

        note_times(c);
        for (size_t i = 0; i < c->n; i++)
                if (tree_is_there(c->items[i].to)) {
                        r = change_path(c, c->items + i, result < 0 ? NULL : reterr);
                        waits = waits || r > 0;
                        RET_GATHER(result, r);
                }
        for (size_t i = c->n; i > 0; i--)
                if (!tree_is_there(c->items[i - 1].to))
                        RET_GATHER(result, change_path(c, c->items + i - 1, result < 0 ? NULL : reterr));
        for (size_t i = 0; i < c->n && waits; i++)
                if (tree_is_there(c->items[i].to)) {
                        r = change_path(c, c->items + i, result < 0 ? NULL : reterr);
                        if (r > 0)
                                keep_path(c, c->items[i].to->path);
                        RET_GATHER(result, r);
                }
        r = leave_directory(c);
        if (r >= 0)
                r = restore_times(c);
        if (r < 0 && result >= 0)
                result = fail(reterr, r, "the changed directories cannot be synced: %s", strerror(-r));
        return result < 0 ? result : c->changed;
}

/* Before anything is changed. */
static int check_all(Change *c, Error **reterr) {
        for (size_t i = 0; i < c->n; i++) {
                const Difference *d = c->items + i;
                const char *path = (d->to ?: d->from)->path, *name = strrchr(path, '/') + 1;
                TreeEntry now;
                int r = enter_directory(c, path, /* make= */ false);

                if (r == -ENOENT || r == -ENOTDIR)
                        continue; /* it is made with what is in it */
                if (r < 0)
                        return fail(reterr, r, "%s cannot be accessed: %s", path, strerror(-r));
                r = tree_inspect(c->dir_fd, name, path, &now, reterr);
                if (r < 0)
                        return r;
                if (!has_same_content(&now, d->from) && !has_same_content(&now, d->to)) {
                        if (c->kept)
                                continue;
                        return fail(reterr, -EAGAIN, CHANGED_MEANWHILE, path);
                }
                /* A directory gets its owner and mode in place. The one above a root is read-only in the sandbox. */
                if (S_ISDIR(now.st.st_mode) && has_same_content(&now, d->to) &&
                    faccessat(c->dir_fd, name, W_OK, AT_EACCESS) >= 0)
                        continue;

                r = replaceable_check(c->dir_fd, name, path, reterr);
                if (r < 0)
                        return r;
        }
        return leave_directory(c); /* leftovers are checked for on entering it for a change */
}

static int load_change(Change *c, const char *path, Error **reterr) {
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, path);
        _cleanup_strv_ char **roots = NULL;
        uint64_t number;
        int r;

        if (getrandom(&number, sizeof(number), 0) != sizeof(number))
                return -EIO;
        (void) snprintf(c->unfinished, sizeof(c->unfinished), UNFINISHED "%016" PRIx64, number);
        c->from_at = format("%s/" SNAPSHOT_FILES, c->undo ? made : path);
        c->to_at = format("%s/" SNAPSHOT_FILES, c->undo ? path : made);
        r = snapshot_load(path, c->undo ? &c->to : &c->from, NULL, reterr);
        if (r >= 0)
                r = snapshot_load(made, c->undo ? &c->from : &c->to, &roots, reterr);
        if (r < 0)
                return r;

        find_differences(c, roots);
        return 0;
}

int snapshot_change(const char *path, char ***kept, Error **reterr) {
        _cleanup_(change_done) Change c = { .dir_fd = -EBADF, .kept = kept };
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, path);
        int r = load_change(&c, path, reterr);

        if (r >= 0)
                r = check_all(&c, reterr);
        if (r < 0)
                return r;
        /* Who made it may have died between its last rename and the fsync, and without it nothing can be undone. */
        r = fsync_path(made);
        if (r >= 0)
                r = fsync_parent(made);
        return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", made, strerror(-r)) : change_all(&c, reterr);
}

int snapshot_rehearse(char *const *roots, const char *at, SnapshotWork work, void *userdata, Error **reterr) {
        _cleanup_strv_ char **kept = NULL;
        _cleanup_(change_done) Change c = { .dir_fd = -EBADF, .kept = &kept };
        int r = snapshot_copy_now(roots, at, reterr);

        if (r >= 0) /* not the roots: how a copy differs from its original is not the work's doing */
                r = tree_read(at, roots, /* copy= */ NULL, &c.from, reterr);
        if (r >= 0)
                r = work(userdata, reterr);
        if (r >= 0)
                r = tree_read(at, roots, /* copy= */ NULL, &c.to, reterr);
        if (r < 0)
                return r;

        find_differences(&c, roots);
        return check_all(&c, reterr);
}

/* Only a change that was made in place has a note. */
static int load_note(Change *c, const char *made, Error **reterr) {
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ char *note = NULL;
        char digest[DIGEST_HEX_SIZE];
        int r;

        r = snapshot_describe(made, digest, &note, reterr);
        if (r < 0 || !note)
                return r;

        if (strncmp(note, OWN_PATHS, strlen(OWN_PATHS)) == 0) {
                c->own_paths = TAKE_PTR(note);
                return 0;
        }

        json = json_loads(note, 0, NULL);
        r = in_place_read(json, &c->in_place, NULL);
        if (r < 0)
                return fail(reterr, r, "the note of the snapshot %s is damaged", made);
        return 0;
}

int snapshot_undo(const char *path, char ***kept, Error **reterr) {
        _cleanup_(change_done) Change c = { .dir_fd = -EBADF, .undo = true, .kept = kept };
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, path);
        int r = load_change(&c, path, reterr), changed;

        if (r < 0)
                return r == -ENOENT ? 0 : r;
        r = load_note(&c, made, reterr);
        if (r < 0)
                return r;

        changed = change_all(&c, reterr);
        if (changed < 0)
                return changed;
        r = snapshot_remove(made, reterr);
        return r < 0 ? r : changed;
}
