/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-directory.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/replaceable.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define UNDONE_MAX 100U /* undone so often under one tag: something else is wrong */
#define TAG_MAX 100U

typedef struct Paths {
        char *data;  /* what is moved, without symlinks: see data_directory_movable() */
        char *aside; /* where it was moved to */
        bool inner;  /* `data` is inside the data directory, which is empty if that is absent */
} Paths;

static void paths_done(Paths *p) {
        free(p->data);
        free(p->aside);
}

char *data_directory_movable(const char *path) {
        return directory_is_mount_point(path) ? format("%s/member", path) : xstrdup(path);
}

char *data_directory_aside(const char *path, const char *tag) {
        return format("%s.dhetcd-%s", path, tag);
}

char *data_directory_scratch(const char *path, const char *job) {
        return format("%s/dhetcd-%s-scratch", path, job);
}

int data_directory_remove_scratch(const char *path, const char *job, Error **reterr) {
        _cleanup_free_ char *scratch = data_directory_scratch(path, job);
        _cleanup_close_ int fd = untrusted_path_open(path);
        char at[PATH_MAX];
        int r;

        if (fd < 0 || path_exists(file_at(fd, scratch, at)) <= 0)
                return 0;

        r = remove_tree(at);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", scratch, strerror(-r));
        return 0;
}

static int resolve_data_paths(const char *path, const char *tag, Paths *ret, Error **reterr) {
        static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";
        _cleanup_free_ char *real = NULL;
        struct stat st;
        int r;

        if (tag && (*tag == '\0' || strlen(tag) > TAG_MAX || tag[strspn(tag, allowed)] != '\0'))
                return fail(reterr, -EINVAL, "'%s' cannot be part of a file's name", tag);
        r = untrusted_path_resolve(path, &real, reterr);
        if (r < 0)
                return r;
        if (path_exists(real) == 0 && lstat(path, &st) >= 0 && S_ISLNK(st.st_mode))
                return fail(reterr, -ENOENT, "the data directory %s is a symbolic link to %s, which does not exist",
                            path, real);

        ret->data = data_directory_movable(real);
        ret->inner = !streq(ret->data, real);
        if (ret->inner && lstat(ret->data, &st) >= 0 && S_ISLNK(st.st_mode))
                return fail(reterr, -EPERM, "%s is a symbolic link", ret->data,
                            advise_text("Replace the link with the directory itself"));

        ret->aside = data_directory_aside(ret->data, tag ?: "");
        return 0;
}

const char *data_directory_state_to_string(DataDirectoryState state) {
        static const char *const names[] = {
                [DATA_DIRECTORY_ABSENT] = "absent",
                [DATA_DIRECTORY_EMPTY] = "empty",
                [DATA_DIRECTORY_IN_USE] = "in-use",
        };

        return (size_t) state < ELEMENTSOF(names) ? names[state] : "unknown";
}

static int state_of(const char *path, DataDirectoryState *ret, Error **reterr) {
        int r = dir_is_empty(path);

        if (r == -ENOENT)
                *ret = DATA_DIRECTORY_ABSENT;
        else if (r == -ENOTDIR)
                return fail(reterr, r, "%s, etcd's data directory, is not a directory", path,
                            advise_text("Move it away by hand"));
        else if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", path, strerror(-r));
        else
                *ret = r > 0 ? DATA_DIRECTORY_EMPTY : DATA_DIRECTORY_IN_USE;
        return 0;
}

int data_directory_state(const char *path, DataDirectoryState *ret, Error **reterr) {
        _cleanup_(paths_done) Paths paths = { .data = NULL };
        int r;

        r = resolve_data_paths(path, NULL, &paths, reterr);
        if (r < 0)
                return r;

        r = state_of(paths.data, ret, reterr);
        if (r < 0)
                return r;

        if (paths.inner && *ret == DATA_DIRECTORY_ABSENT)
                *ret = DATA_DIRECTORY_EMPTY;
        return 0;
}

bool data_directory_runs(const char *path) {
        _cleanup_free_ char *database = format("%s/member/snap/db", path);
        _cleanup_close_ int fd = open(database, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

        return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0 && errno == EWOULDBLOCK;
}

/* An empty directory at `path` with owner and mode of the one at `like`. One that is there is set right, so that the
 * next call completes what a crash between the two has left. */
static int make_empty_like(const char *path, const char *like, Error **reterr) {
        _cleanup_close_ int fd = -EBADF;
        struct stat st, now;
        int r;

        if (stat(like, &st) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", like, strerror(errno));
        r = untrusted_path_make(path, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", path, strerror(-r));

        fd = untrusted_path_open(path);
        if (fd < 0)
                return fail(reterr, fd, "%s cannot be opened: %s", path, strerror(-fd));
        if (fstat(fd, &now) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", path, strerror(errno));
        if (((now.st_uid != st.st_uid || now.st_gid != st.st_gid) && fchown(fd, st.st_uid, st.st_gid) < 0) ||
            fchmod(fd, st.st_mode & 07777) < 0 || fsync(fd) < 0)
                return fail(reterr, -errno, "owner and mode of %s cannot be set: %s", path, strerror(errno));

        r = fsync_parent(path);
        return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", path, strerror(-r)) : 0;
}

/* Nothing to do, but an earlier call may have died before its fsync. */
static int nothing_moved(const Paths *paths, Error **reterr) {
        int r = fsync_parent(paths->data);

        return r < 0 && r != -ENOENT ? fail(reterr, r, "%s cannot be synced: %s", paths->data, strerror(-r)) : 0;
}

/* Both are in one directory. */
static int move(const char *from, const char *to, Error **reterr) {
        _cleanup_free_ char *parent = xstrndup(from, (size_t) (strrchr(from, '/') - from) ?: 1);
        _cleanup_close_ int fd = untrusted_path_open(parent);
        char from_at[PATH_MAX], to_at[PATH_MAX];
        int r = fd < 0 ? fd : rename_durable(file_at(fd, from, from_at), file_at(fd, to, to_at));

        if (r == -EBUSY || r == -EXDEV)
                return fail(reterr, r, "%s cannot be renamed because it is a mount point", from,
                            advise_text("Move its contents to a directory beside it by hand"));
        return r < 0 ? fail(reterr, r, "%s cannot be renamed to %s: %s", from, to, strerror(-r)) : 0;
}

int data_directory_move_aside(const char *path, const char *tag, Error **reterr) {
        _cleanup_(paths_done) Paths paths = { .data = NULL };
        DataDirectoryState state;
        int moved, r;

        r = resolve_data_paths(path, tag, &paths, reterr);
        if (r >= 0)
                r = state_of(paths.data, &state, reterr);
        if (r < 0)
                return r;
        moved = path_exists(paths.aside);
        if (moved < 0)
                return fail(reterr, moved, "%s cannot be examined: %s", paths.aside, strerror(-moved));

        if (moved > 0) /* by an earlier call, which may have got no further */
                return state == DATA_DIRECTORY_IN_USE || paths.inner ? nothing_moved(&paths, reterr)
                                                                     : make_empty_like(paths.data, paths.aside, reterr);
        if (state != DATA_DIRECTORY_IN_USE)
                return nothing_moved(&paths, reterr);

        r = move(paths.data, paths.aside, reterr);
        if (r < 0)
                return r;

        r = paths.inner ? 0 : make_empty_like(paths.data, paths.aside, reterr);
        return r < 0 ? r : 1;
}

/* PATH.dhetcd-TAG-undone, then …-undone-2 and so on: nothing etcd wrote is ever overwritten. *ret_last is the newest
 * one that is there (NULL: none), *ret_free the first that is not. */
static int undone_paths(const Paths *paths, char **ret_last, char **ret_free, Error **reterr) {
        _cleanup_free_ char *last = NULL;

        for (unsigned i = 1; i <= UNDONE_MAX; i++) {
                _cleanup_free_ char *candidate =
                        i == 1 ? format("%s-undone", paths->aside) : format("%s-undone-%u", paths->aside, i);
                int r;

                r = path_exists(candidate);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be examined: %s", candidate, strerror(-r));
                if (r == 0) {
                        *ret_last = TAKE_PTR(last);
                        *ret_free = TAKE_PTR(candidate);
                        return 0;
                }
                free(last);
                last = TAKE_PTR(candidate);
        }

        return fail(reterr, -EEXIST, "%s-undone and %u similar directories exist", paths->aside, UNDONE_MAX - 1,
                    advise_text("Remove the old ones by hand"));
}

static int move_to_undone(const Paths *paths, Error **reterr) {
        _cleanup_free_ char *last = NULL, *free_path = NULL;
        int r;

        r = undone_paths(paths, &last, &free_path, reterr);
        return r < 0 ? r : move(paths->data, free_path, reterr);
}

/* Something was moved aside: it comes back. rename() replaces an empty directory, so there is no moment without one. */
static int bring_back(const Paths *paths, DataDirectoryState now, Error **reterr) {
        int r;

        if (now == DATA_DIRECTORY_IN_USE) {
                r = move_to_undone(paths, reterr);
                if (r < 0)
                        return r;
        }
        r = move(paths->aside, paths->data, reterr);
        return r < 0 ? r : 1;
}

static int make_absent(const Paths *paths, DataDirectoryState now, Error **reterr) {
        int r;

        if (now == DATA_DIRECTORY_IN_USE) {
                r = move_to_undone(paths, reterr);
                return r < 0 ? r : 1;
        }
        r = untrusted_path_remove(paths->data);
        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", paths->data, strerror(-r)) : 1;
}

static int make_empty(const Paths *paths, DataDirectoryState now, Error **reterr) {
        _cleanup_free_ char *last = NULL, *unused = NULL, *parent = NULL;
        int r;

        if (now == DATA_DIRECTORY_IN_USE) {
                r = move_to_undone(paths, reterr);
                if (r < 0)
                        return r;
        }

        /* It gets the owner and mode of the last directory in its place or, if unknown, those of the parent. */
        r = undone_paths(paths, &last, &unused, reterr);
        if (r < 0)
                return r;
        parent = xstrndup(paths->data, (size_t) (strrchr(paths->data, '/') - paths->data) ?: 1);
        r = make_empty_like(paths->data, last ?: parent, reterr);
        return r < 0 ? r : 1;
}

int data_directory_move_back(const char *path, const char *tag, DataDirectoryState was, Error **reterr) {
        _cleanup_(paths_done) Paths paths = { .data = NULL };
        DataDirectoryState now;
        int moved, r;

        r = resolve_data_paths(path, tag, &paths, reterr);
        if (r >= 0)
                r = state_of(paths.data, &now, reterr);
        if (r < 0)
                return r;
        moved = path_exists(paths.aside);
        if (moved < 0)
                return fail(reterr, moved, "%s cannot be examined: %s", paths.aside, strerror(-moved));

        if (moved > 0)
                return bring_back(&paths, now, reterr);
        if (paths.inner && was == DATA_DIRECTORY_EMPTY)
                was = DATA_DIRECTORY_ABSENT;
        if (now == was)
                return nothing_moved(&paths, reterr);
        if (was == DATA_DIRECTORY_ABSENT)
                return make_absent(&paths, now, reterr);
        if (was == DATA_DIRECTORY_EMPTY)
                return make_empty(&paths, now, reterr);
        return fail(reterr, -ENOENT, "%s had data that is now gone, and %s does not exist", paths.data, paths.aside,
                    advise("To find the data, run", "ls -d %s*", paths.data));
}

int data_directory_make_empty(const char *path, const char *tag, Error **reterr) {
        _cleanup_(paths_done) Paths paths = { .data = NULL };
        DataDirectoryState now;
        int r;

        r = resolve_data_paths(path, tag, &paths, reterr);
        if (r >= 0)
                r = state_of(paths.data, &now, reterr);
        if (r < 0)
                return r;
        if (paths.inner)
                return now == DATA_DIRECTORY_ABSENT ? nothing_moved(&paths, reterr) : make_absent(&paths, now, reterr);
        return now == DATA_DIRECTORY_EMPTY ? nothing_moved(&paths, reterr) : make_empty(&paths, now, reterr);
}
