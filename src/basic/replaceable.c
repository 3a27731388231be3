/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "replaceable.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "advice.h"
#include "string-util.h"

/* The kernel's number of the mount that an open file is on; 0 where it does not say. */
static long mount_of(int fd) {
        _cleanup_free_ char *path = format("/proc/self/fdinfo/%d", fd);
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        char line[128];
        long id = 0;

        while (f && fgets(line, sizeof(line), f))
                if (sscanf(line, "mnt_id: %ld", &id) == 1)
                        break;
        return id;
}

static int check_attributes(int fd, const char *path, Error **reterr) {
        int flags = 0;

        if (ioctl(fd, FS_IOC_GETFLAGS, &flags) < 0)
                return 0; /* a file system without them */
        if (flags & (FS_IMMUTABLE_FL | FS_APPEND_FL))
                return fail(reterr, -EPERM, "%s cannot be replaced because it is immutable or append-only", path,
                            advise("To allow changes, run", "chattr -ia %s", path));
        return 0;
}

static int check_file(int dir_fd, const char *name, const char *path, Error **reterr) {
        _cleanup_free_ char *dir = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);
        _cleanup_close_ int at = -EBADF, fd = -EBADF;
        struct stat st;
        int r = check_attributes(dir_fd, dir, reterr);

        if (r < 0)
                return r;
        at = openat(dir_fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
        if (at < 0 || fstat(at, &st) < 0)
                return errno == ENOENT ? 0 : fail(reterr, -errno, "%s cannot be opened: %s", path, strerror(errno));
        if (!S_ISREG(st.st_mode))
                return 0;
        if (mount_of(at) != mount_of(dir_fd))
                return fail(
                        reterr, -EBUSY, "%s cannot be replaced because it is a mount point", path,
                        advise_text(
                                "Mount its directory instead, or unmount the file and put a copy of it in its place"));
        fd = openat(dir_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        return fd < 0 ? 0 : check_attributes(fd, path, reterr);
}

bool directory_is_mount_point(const char *path) {
        _cleanup_close_ int fd = open(path, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC), parent = -EBADF;

        if (fd < 0)
                return false;

        parent = openat(fd, "..", O_PATH | O_DIRECTORY | O_CLOEXEC);
        return parent >= 0 && mount_of(fd) != mount_of(parent);
}

int replaceable_check(int dir_fd, const char *name, const char *path, Error **reterr) {
        if (faccessat(dir_fd, ".", W_OK, AT_EACCESS) < 0)
                return fail(reterr, -errno, "%s cannot be replaced: %s", path, strerror(errno));
        return check_file(dir_fd, name, path, reterr);
}

/* Of a path that is not there yet: what it will be made in. */
static int check_parent(const char *path, Error **reterr) {
        _cleanup_free_ char *dir = xstrdup(path);
        _cleanup_close_ int fd = -EBADF;
        char *slash;

        while (fd < 0 && (slash = strrchr(dir, '/')) && slash != dir) {
                *slash = '\0';
                fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        }
        return fd < 0 ? 0 : check_attributes(fd, dir, reterr);
}

int replaceable_check_path(const char *path, Error **reterr) {
        _cleanup_free_ char *real = realpath(path, NULL), *dir = NULL;
        _cleanup_close_ int fd = -EBADF;
        const char *slash;

        if (!real)
                return errno == ENOENT ? check_parent(path, reterr)
                                       : fail(reterr, -errno, "%s cannot be accessed: %s", path, strerror(errno));
        slash = strrchr(real, '/');
        dir = xstrndup(real, (size_t) (slash - real) ?: 1);
        fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", dir, strerror(errno));
        return check_file(fd, slash + 1, real, reterr);
}
