/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "untrusted-path.h"

#include <fcntl.h>
#include <fts.h>
#include <libgen.h>
#include <pwd.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

#include "advice.h"
#include "fs.h"
#include "names.h"
#include "string-util.h"

#define LINKS_MAX 40U

/* ---- resolving ---- */

typedef struct Resolve {
        char real[PATH_MAX], left[PATH_MAX]; /* without symlinks; the part still to be resolved */
        unsigned links;
        bool roots;   /* whatever is passed must be root's alone */
        uid_t *guide; /* whose links are followed, too: one user's, who is noted here; NULL: nobody's */
} Resolve;

static int refuse_owner(const char *path, uid_t uid, Error **reterr) {
        const struct passwd *user = getpwuid(uid);

        if (user && text_is_utf8(user->pw_name))
                return fail(reterr, -EPERM, "%s belongs to the user %s, not to root", path, user->pw_name);
        return fail(reterr, -EPERM, "%s belongs to the user with the ID %u, not to root", path, (unsigned) uid);
}

/* The mask of an ACL stands where the group's bits do, so that no entry gives more than they say. In a directory with
 * the sticky bit nobody replaces what is root's. */
static int check_owner(const char *path, const struct stat *st, Error **reterr) {
        if (st->st_uid != 0)
                return refuse_owner(path, st->st_uid, reterr);
        if (!S_ISLNK(st->st_mode) && st->st_mode & (S_IWGRP | S_IWOTH) &&
            !(S_ISDIR(st->st_mode) && st->st_mode & S_ISVTX))
                return fail(reterr, -EPERM, "%s is writable by users other than root", path);
        return 0;
}

static int append_component(Resolve *s, const char *name) {
        size_t n = strlen(s->real);

        if (streq(name, "") || streq(name, "."))
                return 0;
        if (streq(name, "..")) {
                char *slash = strrchr(s->real, '/');

                if (slash)
                        *slash = '\0';
                return 0;
        }
        if (n + 1 + strlen(name) >= sizeof(s->real))
                return -ENAMETOOLONG;
        s->real[n] = '/';
        strcpy(s->real + n + 1, name);
        return 0;
}

bool link_is_of_root(const char *link) {
        char path[PATH_MAX];
        char *slash;

        if (strlen(link) >= sizeof(path))
                return false;
        strcpy(path, link);
        while ((slash = strrchr(path, '/'))) {
                struct stat st;

                *slash = '\0';
                if (lstat(*path ? path : "/", &st) < 0 || st.st_uid != 0 || st.st_mode & (S_IWGRP | S_IWOTH))
                        return false;
        }
        return true;
}

/* Follows DH_ETCD_LATEST if it points to a real directory beside it. The owner of that link does not matter, because
 * whoever can replace the link can also rename the directory. Returns false for any other link. */
static bool follow_latest(Resolve *s) {
        _cleanup_free_ char *parent = realpath(DH_ETCD_DIR, NULL), *path = NULL, *sibling = NULL, *above = NULL;
        char target[PATH_MAX] = "";
        const char *name;
        struct stat st;

        if (!parent || !streq(skip_prefix(s->real, parent, "/"), "latest") ||
            readlink(s->real, target, sizeof(target) - 1) <= 0)
                return false;

        path = *target == '/' ? xstrdup(target) : format("%s/%s", parent, target);
        name = basename(target);
        if (strspn(name, "./") == strlen(name))
                return false;

        above = realpath(dirname(path), NULL);
        sibling = format("%s/%s", parent, name);
        if (!streq(above, parent) || lstat(sibling, &st) < 0 || !S_ISDIR(st.st_mode))
                return false;

        (void) snprintf(s->real, sizeof(s->real), "%s", sibling);
        return true;
}

/* The symlink that is the last component of what is resolved. */
static int follow_symlink(Resolve *s, uid_t owner, Error **reterr) {
        char target[PATH_MAX], rest[PATH_MAX];
        ssize_t n;

        if (owner != 0 && owner != geteuid()) {
                if (follow_latest(s))
                        return 0;
                if (!s->guide || (*s->guide != 0 && *s->guide != owner))
                        return fail(reterr, -EPERM, "%s is a symbolic link that is not owned by root", s->real,
                                    advise("For details, run", "ls -l %s", s->real));
                *s->guide = owner;
        }
        n = readlink(s->real, target, sizeof(target));
        if (n < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", s->real, strerror(errno));
        if (++s->links > LINKS_MAX || (size_t) n >= sizeof(target))
                return fail(reterr, -ELOOP, "%s has too many levels of symbolic links", s->real);
        target[n] = '\0';

        strcpy(rest, s->left);
        if ((size_t) snprintf(s->left, sizeof(s->left), "%s/%s", target, rest) >= sizeof(s->left))
                return fail(reterr, -ENAMETOOLONG, "%s resolves to a path that is too long", s->real);
        if (target[0] == '/')
                s->real[0] = '\0';
        else
                *strrchr(s->real, '/') = '\0';
        return 0;
}

static int resolve_symlinks(const char *path, bool roots, uid_t *guide, char **ret, Error **reterr) {
        Resolve s = { .real = "", .roots = roots, .guide = guide };
        int r;

        if (path[0] != '/' || strlen(path) >= sizeof(s.left))
                return fail(reterr, -EINVAL, "'%s' is not an absolute path", SHORT(path));
        strcpy(s.left, path);

        while (s.left[0] != '\0') {
                size_t n = strcspn(s.left, "/");
                char name[PATH_MAX];
                struct stat st;

                memcpy(name, s.left, n);
                name[n] = '\0';
                n += s.left[n] == '/';
                memmove(s.left, s.left + n, strlen(s.left + n) + 1);
                r = append_component(&s, name);
                if (r < 0)
                        return fail(reterr, r, "'%s' is too long", SHORT(path));
                if (lstat(s.real, &st) < 0) {
                        if (s.real[0] != '\0' && errno != ENOENT)
                                return fail(reterr, -errno, "%s cannot be examined: %s", s.real, strerror(errno));
                        continue;
                }
                if (S_ISLNK(st.st_mode) && link_is_of_root(s.real))
                        st.st_uid = 0;
                r = s.roots ? check_owner(s.real, &st, reterr) : 0;
                if (r >= 0 && S_ISLNK(st.st_mode))
                        r = follow_symlink(&s, st.st_uid, reterr);
                if (r < 0)
                        return r;
        }

        *ret = xstrdup(s.real[0] ? s.real : "/");
        return 0;
}

int untrusted_path_resolve(const char *path, char **ret, Error **reterr) {
        return resolve_symlinks(path, /* roots= */ false, /* guide= */ NULL, ret, reterr);
}

/* What the path leads to, all that is below it, and where links in it lead. */
static int check_tree(const char *path, Error **reterr) {
        FTS *tree = fts_open((char *const[]){ (char *) path, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
        FTSENT *e;
        int r = 0;

        if (!tree)
                return -errno;
        while (r >= 0 && (errno = 0, e = fts_read(tree))) {
                _cleanup_free_ char *real = NULL;

                if (e->fts_info == FTS_DNR || e->fts_info == FTS_ERR || e->fts_info == FTS_NS)
                        r = fail(reterr, -e->fts_errno, "%s cannot be examined: %s", e->fts_path,
                                 strerror(e->fts_errno));
                else if (e->fts_info == FTS_SL || e->fts_info == FTS_SLNONE)
                        r = resolve_symlinks(e->fts_path, /* roots= */ true, /* guide= */ NULL, &real, reterr);
                else if (e->fts_info != FTS_DP)
                        r = check_owner(e->fts_path, e->fts_statp, reterr);
        }
        if (r >= 0 && errno > 0)
                r = -errno;
        (void) fts_close(tree);
        return r;
}

int root_owned_check(const char *path, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        int r = resolve_symlinks(path, /* roots= */ true, /* guide= */ NULL, &real, reterr);

        return r < 0 ? r : check_tree(real, reterr);
}

/* ---- opening ---- */

/* One component; where it is missing and there is a mode, it is made. */
static int open_component(int fd, const char *name, const mode_t *mode) {
        int next = openat(fd, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

        if (next >= 0 || errno != ENOENT || !mode)
                return next < 0 ? -errno : next;
        if ((mkdirat(fd, name, *mode) < 0 && errno != EEXIST) || fsync(fd) < 0)
                return -errno;
        return open_component(fd, name, NULL);
}

static int walk_path(const char *path, const mode_t *mode) {
        _cleanup_close_ int fd = open("/", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        char copy[PATH_MAX], *save = NULL;

        if (path[0] != '/')
                return -EINVAL;
        if (strlen(path) >= sizeof(copy))
                return -ENAMETOOLONG;
        strcpy(copy, path);

        for (char *name = strtok_r(copy, "/", &save); fd >= 0 && name; name = strtok_r(NULL, "/", &save)) {
                int next = open_component(fd, name, mode);

                if (next < 0)
                        return next;
                close(fd);
                fd = next;
        }
        return fd < 0 ? -errno : TAKE_FD(fd);
}

int untrusted_path_open(const char *path) {
        return walk_path(path, NULL);
}

int untrusted_path_read(const char *path, size_t max, char **ret, size_t *ret_size, Error **reterr) {
        _cleanup_free_ char *real = NULL, *parent = NULL;
        _cleanup_close_ int dir = -EBADF, fd = -EBADF;
        uid_t guide = 0;
        struct stat st;
        int r;

        r = resolve_symlinks(path, /* roots= */ false, &guide, &real, reterr);
        if (r < 0)
                return r;
        parent = xstrndup(real, (size_t) (strrchr(real, '/') - real) ?: 1);
        dir = untrusted_path_open(parent);
        fd = dir < 0 ? dir
                     : openat(dir, strrchr(real, '/') + 1, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (fd < 0)
                r = dir < 0 ? dir : -errno;
        else if (fstat(fd, &st) < 0)
                r = -errno;
        else if (guide != 0 && st.st_uid != guide)
                r = -EPERM;
        else
                r = read_open_file(fd, max, ret, ret_size);
        if (r == -EPERM)
                return fail(
                        reterr, r,
                        "%s cannot be read: a symbolic link that is not owned by root points to another user's file",
                        path);
        if (r < 0)
                return fail_to_read(reterr, r, path, max);
        return 0;
}

int untrusted_path_make(const char *path, mode_t mode) {
        _cleanup_close_ int fd = walk_path(path, &mode);

        return fd < 0 ? fd : 0;
}

int untrusted_path_remove(const char *path) {
        const char *slash = strrchr(path, '/');
        _cleanup_free_ char *parent = slash ? xstrndup(path, (size_t) (slash - path) ?: 1) : NULL;
        _cleanup_close_ int fd = parent ? untrusted_path_open(parent) : -EINVAL;

        if (fd < 0)
                return fd;
        return unlinkat(fd, slash + 1, AT_REMOVEDIR) < 0 || fsync(fd) < 0 ? -errno : 0;
}

const char *file_at(int dir_fd, const char *path, char buffer[static PATH_MAX]) {
        const char *slash = strrchr(path, '/');

        if (dir_fd < 0)
                return path;
        (void) snprintf(buffer, PATH_MAX, "/proc/self/fd/%d/%s", dir_fd, slash ? slash + 1 : path);
        return buffer;
}
