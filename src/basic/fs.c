/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "fs.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdint.h>
#include <string.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "string-util.h"
#include "xattr.h"

#define BESIDE_MARK ".dhetcd-"
#define BESIDE_RANDOM "XXXXXX"
#define BESIDE_TRIES 16U

int write_all(int fd, const void *data, size_t size) {
        const char *p = data;

        while (size > 0) {
                ssize_t n = write(fd, p, size);

                if (n < 0) {
                        if (errno == EINTR)
                                continue;
                        return -errno;
                }
                p += n;
                size -= (size_t) n;
        }

        return 0;
}

int read_file(const char *path, size_t max, bool follow, char **ret, size_t *ret_size) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK | (follow ? 0 : O_NOFOLLOW));

        return fd < 0 ? -errno : read_open_file(fd, max, ret, ret_size);
}

int read_open_file(int fd, size_t max, char **ret, size_t *ret_size) {
        _cleanup_free_ char *data = NULL;
        struct stat st;
        size_t size = 0;

        if (fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode))
                return S_ISDIR(st.st_mode) ? -EISDIR : -EBADFD;
        if ((uintmax_t) st.st_size > max)
                return -EFBIG;

        /* One byte more than it had, so that a file that grows meanwhile is noticed. */
        data = xmalloc((size_t) st.st_size + 2);

        for (;;) {
                ssize_t n = read(fd, data + size, (size_t) st.st_size + 1 - size);

                if (n < 0) {
                        if (errno == EINTR)
                                continue;
                        return -errno;
                }
                if (n == 0)
                        break;
                size += (size_t) n;
                if (size > (size_t) st.st_size)
                        return -EBUSY;
        }

        data[size] = '\0';
        *ret = TAKE_PTR(data);
        if (ret_size)
                *ret_size = size;
        return 0;
}

int fsync_path(const char *path) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

        if (fd < 0)
                return -errno;
        return fsync(fd) < 0 ? -errno : 0;
}

int fsync_parent(const char *path) {
        char copy[PATH_MAX];
        _cleanup_close_ int fd = -EBADF;

        if (strlen(path) >= sizeof(copy))
                return -ENAMETOOLONG;
        strcpy(copy, path);

        fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0)
                return -errno;
        return fsync(fd) < 0 ? -errno : 0;
}

/* Whether `entry` is what a writer of `name` (NULL: of anything) makes beside it. */
static bool is_beside(const char *entry, const char *name) {
        size_t n = strlen(entry), mark = strlen(BESIDE_MARK BESIDE_RANDOM);

        if (n <= mark || (name && (n - mark != strlen(name) || strncmp(entry, name, n - mark) != 0)))
                return false;
        return strncmp(entry + n - mark, BESIDE_MARK, strlen(BESIDE_MARK)) == 0;
}

/* 1: removed. One that lives holds a lock on its file; what is no file is somebody else's. */
static int remove_leftover(int dir_fd, const char *name) {
        _cleanup_close_ int fd = openat(dir_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
                return 0;
        if (flock(fd, LOCK_EX | LOCK_NB) < 0)
                return errno == EWOULDBLOCK ? 0 : -errno;
        if (unlinkat(dir_fd, name, 0) < 0)
                return errno == ENOENT ? 0 : -errno;
        return 1;
}

/* Removes what writers of `name` (NULL: of anything) that died left in the directory: how many. */
static int remove_beside(const char *path, const char *name) {
        _cleanup_(closedirp) DIR *dir = opendir(path);
        struct dirent *entry;
        int r, removed = 0;

        if (!dir)
                return -errno;
        while ((errno = 0, entry = readdir(dir))) {
                if (!is_beside(entry->d_name, name))
                        continue;
                r = remove_leftover(dirfd(dir), entry->d_name);
                if (r < 0)
                        return r;
                removed += r;
        }
        return errno > 0 ? -errno : removed;
}

static int remove_leftovers(const char *path) {
        char copy[PATH_MAX];
        const char *name = strrchr(path, '/');
        int r;

        if (strlen(path) >= sizeof(copy))
                return -ENAMETOOLONG;
        strcpy(copy, path);
        r = remove_beside(dirname(copy), name ? name + 1 : path);
        return r < 0 ? r : 0;
}

int remove_unfinished(const char *dir) {
        int r = remove_beside(dir, NULL);

        return r == -ENOENT ? 0 : r;
}

/* A new file beside `path`, locked: the same name is chosen again where somebody took it for a leftover. */
static int open_beside(const char *path, char ret_name[static PATH_MAX]) {
        for (unsigned tries = 0; tries < BESIDE_TRIES; tries++) {
                _cleanup_close_ int fd = -EBADF;
                struct stat st;

                if (snprintf(ret_name, PATH_MAX, "%s" BESIDE_MARK BESIDE_RANDOM, path) >= PATH_MAX)
                        return -ENAMETOOLONG;
                fd = mkostemp(ret_name, O_CLOEXEC);
                if (fd < 0)
                        return -errno;
                if (flock(fd, LOCK_EX | LOCK_NB) >= 0 && fstat(fd, &st) >= 0 && st.st_nlink > 0)
                        return TAKE_FD(fd);
        }
        return -EBUSY;
}

static int write_beside(const char *path, int like_fd, const void *data, size_t size, mode_t mode, uid_t uid,
                        gid_t gid) {
        char temporary[PATH_MAX];
        _cleanup_close_ int fd = -EBADF;
        int r;

        r = remove_leftovers(path);
        if (r < 0)
                return r;
        fd = open_beside(path, temporary);
        if (fd < 0)
                return fd;

        r = write_all(fd, data, size);
        if (r >= 0 && fchown(fd, uid, gid) < 0)
                r = -errno;
        if (r >= 0 && like_fd >= 0)
                r = xattrs_copy(like_fd, fd);
        if (r >= 0 && fchmod(fd, mode & 07777) < 0)
                r = -errno;
        if (r >= 0 && fsync(fd) < 0)
                r = -errno;
        if (r >= 0 && rename(temporary, path) < 0)
                r = -errno;
        if (r < 0) {
                (void) unlink(temporary);
                return r;
        }

        return fsync_parent(path);
}

int write_file_durable(const char *path, const void *data, size_t size, mode_t mode, uid_t uid, gid_t gid) {
        return write_beside(path, -EBADF, data, size, mode, uid, gid);
}

int replace_file_durable(const char *path, const void *data, size_t size) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode))
                return -EBADFD;

        return write_beside(path, fd, data, size, st.st_mode, st.st_uid, st.st_gid);
}

int copy_file_durable(int from, size_t size, const char *path, mode_t mode) {
        _cleanup_close_ int to = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, mode);
        ssize_t n = 1;

        if (to < 0)
                return -errno;
        for (; size > 0 && n > 0; size -= (size_t) n) {
                n = sendfile(to, from, NULL, size);
                if (n < 0)
                        return -errno;
        }
        return fsync(to) < 0 ? -errno : fsync_parent(path);
}

int mkdir_durable(const char *path, mode_t mode) {
        bool made = mkdir(path, mode) >= 0;
        char parent[PATH_MAX];
        int r;

        if (!made && errno == ENOENT) {
                r = mkdir_durable(dirname(strcpy(parent, path)), mode);
                if (r < 0)
                        return r;
                made = mkdir(path, mode) >= 0;
        }
        if (!made)
                return errno == EEXIST ? 0 : -errno;
        r = fsync_parent(path);
        return r < 0 ? r : 1;
}

int rename_durable(const char *from, const char *to) {
        int r = rename(from, to) < 0 ? -errno : fsync_parent(from);

        return r < 0 ? r : fsync_parent(to);
}

int unlink_durable(const char *path) {
        int r;

        if (unlink(path) < 0 && errno != ENOENT)
                return -errno;
        r = remove_leftovers(path);
        if (r < 0)
                return r == -ENOENT ? 0 : r;
        /* Also when it was not there: who removed it may have died before this. */
        return fsync_parent(path);
}

int reserve_space(const char *path, size_t size) {
        _cleanup_close_ int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

        /* Some file systems cannot. */
        return fd < 0 || (fallocate(fd, 0, 0, (off_t) size) < 0 && errno != EOPNOTSUPP) ? -errno : 0;
}

int open_directory(int dir_fd, DIR **ret) {
        int fd = openat(dir_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);

        if (fd < 0)
                return -errno;
        *ret = check_alloc(fdopendir(fd));
        return 0;
}

int list_directory(int dir_fd, size_t max, char ***ret) {
        _cleanup_strv_ char **names = xcalloc(1, sizeof(char *));
        _cleanup_(closedirp) DIR *dir = NULL;
        size_t n = 0, room = 0;
        struct dirent *entry;
        int r = open_directory(dir_fd, &dir);

        if (r < 0)
                return r;
        while (n < max && (errno = 0, entry = readdir(dir))) {
                if (streq(entry->d_name, ".") || streq(entry->d_name, ".."))
                        continue;
                if (n == room)
                        names = xreallocarray(names, (room = 2 * room + 16) + 1, sizeof(char *));
                names[n + 1] = NULL;
                names[n++] = xstrdup(entry->d_name);
        }
        if (n < max && errno > 0)
                return -errno;
        strv_sort(names);
        *ret = TAKE_PTR(names);
        return 0;
}

/* The directories above the present one, so that ".." is known to be where we came from. */
typedef struct Ancestors {
        struct {
                dev_t device;
                ino_t inode;
        } * items;
        size_t n, room;
} Ancestors;

static int descend(Ancestors *a, int *fd, const char *name) {
        struct stat st;
        int next;

        if (a->n == a->room) {
                size_t room = 2 * a->room + 64;

                a->items = xreallocarray(a->items, room, sizeof(*a->items));
                a->room = room;
        }
        if (fstat(*fd, &st) < 0)
                return -errno;
        a->items[a->n].device = st.st_dev;
        a->items[a->n].inode = st.st_ino;

        next = openat(*fd, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (next < 0)
                return -errno;
        a->n++;
        close(*fd);
        *fd = next;
        return 0;
}

static int ascend(Ancestors *a, int *fd) {
        int next = openat(*fd, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        struct stat st;

        if (next < 0)
                return -errno;
        close(*fd);
        *fd = next;
        a->n--;
        if (fstat(next, &st) < 0)
                return -errno;
        return st.st_dev == a->items[a->n].device && st.st_ino == a->items[a->n].inode ? 0 : -EAGAIN;
}

/* Removes what can be removed at once. 1: `ret` is a directory that is not empty. */
static int remove_entries(int fd, char ret[static NAME_MAX + 1]) {
        _cleanup_(closedirp) DIR *dir = NULL;
        struct dirent *entry;
        int r = open_directory(fd, &dir);

        if (r < 0)
                return r;
        while ((errno = 0, entry = readdir(dir))) {
                if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0)
                        continue;
                if (unlinkat(fd, entry->d_name, 0) >= 0 || errno == ENOENT)
                        continue;
                if (errno != EISDIR && errno != EPERM)
                        return -errno;
                if (unlinkat(fd, entry->d_name, AT_REMOVEDIR) >= 0 || errno == ENOENT)
                        continue;
                if (errno != ENOTEMPTY && errno != EEXIST)
                        return errno == ENOTDIR ? -EPERM : -errno; /* an immutable file */
                strcpy(ret, entry->d_name);
                return 1;
        }
        return -errno;
}

/* A sandbox may forbid fchown() even if it would change nothing. */
static int make_directory_private(int fd) {
        struct stat st;

        if (fstat(fd, &st) < 0 || (st.st_uid != geteuid() && fchown(fd, geteuid(), (gid_t) -1) < 0))
                return -errno;
        return fchmod(fd, 0700) < 0 ? -errno : 0;
}

/* Without recursion, so that no depth is too much. Each directory is made ours alone first: nobody adds to it while it
 * is emptied, or moves what is in it. */
static int remove_children(int *fd) {
        Ancestors above = {};
        char name[NAME_MAX + 1];
        int r;

        do {
                r = make_directory_private(*fd);
                if (r < 0)
                        break;

                r = remove_entries(*fd, name);
                if (r > 0)
                        r = descend(&above, fd, name);
                else if (r == 0 && above.n > 0)
                        r = ascend(&above, fd);
                else
                        break;
        } while (r >= 0);
        free(above.items);
        return r;
}

int remove_tree(const char *path) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        int r;

        if (fd < 0) {
                if (errno == ENOENT)
                        return 0;
                if (errno == ENOTDIR || errno == ELOOP)
                        return unlink_durable(path);
                return -errno;
        }

        r = remove_children(&fd);
        if (r < 0)
                return r;
        if (rmdir(path) < 0)
                return -errno;
        return fsync_parent(path);
}

int path_exists(const char *path) {
        struct stat st;

        if (lstat(path, &st) >= 0)
                return 1;
        return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
}

int dir_is_empty(const char *path) {
        _cleanup_(closedirp) DIR *dir = opendir(path);
        struct dirent *entry;

        if (!dir)
                return -errno;
        while ((errno = 0, entry = readdir(dir)))
                if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
                        return 0;
        return errno > 0 ? -errno : 1;
}
