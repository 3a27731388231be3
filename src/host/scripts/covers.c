/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "covers.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

static int copy_covered_file(const char *source, const char *path, const struct stat *st) {
        _cleanup_close_ int from = open(source, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK),
                            to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

        if (from < 0 || to < 0 || sendfile(to, from, NULL, (size_t) st->st_size) < 0)
                return -errno;
        if (fchown(to, st->st_uid, st->st_gid) < 0 || fchmod(to, st->st_mode & 0777) < 0)
                return -errno;
        return 0;
}

static int show_covered_entry(const char *source, const char *path, bool writable) {
        char target[PATH_MAX] = "";
        struct stat st;

        if (lstat(source, &st) < 0)
                return -errno;
        if (S_ISLNK(st.st_mode))
                return readlink(source, target, sizeof(target) - 1) < 0 || symlink(target, path) < 0 ? -errno : 0;
        if (S_ISREG(st.st_mode) && writable)
                return copy_covered_file(source, path, &st);

        if (S_ISDIR(st.st_mode) && mkdir(path, 0700) < 0)
                return -errno;
        if (!S_ISDIR(st.st_mode) && mknod(path, S_IFREG, 0) < 0)
                return -errno;
        return mount(source, path, NULL, MS_BIND | MS_REC, NULL) < 0 ? -errno : 0;
}

/* Mounts an empty tmpfs with the owner and mode in `st`. */
static int mount_empty(const char *path, const struct stat *st) {
        _cleanup_free_ char *options =
                format("mode=%o,uid=%u,gid=%u", st->st_mode & 07777U, (unsigned) st->st_uid, (unsigned) st->st_gid);

        return mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, options) < 0 ? -errno : 0;
}

/* Covers a directory, which may be too large to copy, with a tmpfs that shows the same entries. Those in `writable` are
 * copies, and the others stay read-only. */
static int cover_folder(const char *folder, char *const *writable) {
        _cleanup_(closedirp) DIR *d = opendir(folder);
        struct stat st;
        int r;

        if (!d || fstat(dirfd(d), &st) < 0)
                return -errno;

        r = mount_empty(folder, &st);
        if (r < 0)
                return r;

        for (const struct dirent *e; (e = readdir(d));) {
                _cleanup_free_ char *source = format("/proc/self/fd/%d/%s", dirfd(d), e->d_name),
                                    *path = format("%s/%s", folder, e->d_name);

                if (streq(e->d_name, ".") || streq(e->d_name, ".."))
                        continue;

                r = show_covered_entry(source, path, strv_contains(writable, path));
                if (r < 0 && r != -ENOENT)
                        return r;
        }
        return 0;
}

/* Mounts that are made after this call cannot propagate to the host. */
static int enter_own_mounts(void) {
        if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_SLAVE | MS_REC, NULL) < 0)
                return -errno;
        return 0;
}

/* ---- WritePaths= ---- */

int covers_mount_write_paths(Error **reterr) {
        _cleanup_free_ char *list = xstrdup(getenv(COVERED_VARIABLE) ?: "");
        _cleanup_strv_ char **paths = NULL, **folders = NULL;
        char *saved = NULL;
        int r;

        (void) unsetenv(COVERED_VARIABLE);

        for (char *path = strtok_r(list, ":", &saved); path; path = strtok_r(NULL, ":", &saved)) {
                strv_append(&paths, path);
                strv_append_once(&folders, dirname(path));
        }

        if (!folders)
                return 0;

        r = enter_own_mounts();
        if (r < 0)
                return fail(reterr, r, "the script cannot get its own mounts: %s", strerror(-r));

        STRV_FOREACH (folder, folders) {
                if (streq(*folder, "/")) /* a mount there would cover nothing */
                        continue;

                r = cover_folder(*folder, paths);
                if (r < 0)
                        return fail(reterr, r, "the script cannot get a copy of %s: %s", *folder, strerror(-r));
        }
        return 0;
}

/* ---- Deephaven's backups of its configuration ---- */

static bool is_read_only(const char *path) {
        struct statvfs fs;

        return statvfs(path, &fs) >= 0 && (fs.f_flag & ST_RDONLY);
}

/* Covers the directory by its descriptor, because its owner could replace it with a link. */
static int cover_existing_backups(int fd) {
        _cleanup_free_ char *path = format("/proc/self/fd/%d", fd);
        struct stat st;

        if (!is_read_only(path))
                return 0;
        if (fstat(fd, &st) < 0)
                return -errno;

        return mount_empty(path, &st);
}

/* Creating the mount point on the host would leave a trace, so it is created in a cover of the parent directory. That
 * cover is made read-only, or it would silently discard the script's other writes. */
static int add_backups(const char *parent, const char *path) {
        struct stat st;
        int r;

        if (!is_read_only(parent))
                return 0;
        if (stat(parent, &st) < 0)
                return -errno;

        r = cover_folder(parent, /* writable= */ NULL);
        if (r < 0)
                return r;

        if ((unlink(path) < 0 && errno != ENOENT) || mkdir(path, 0700) < 0)
                return -errno;

        r = mount_empty(path, &st);
        if (r < 0)
                return r;

        return mount(NULL, parent, NULL, MS_BIND | MS_REMOUNT | MS_RDONLY | MS_NOSUID | MS_NODEV, NULL) < 0 ? -errno
                                                                                                            : 0;
}

static int cover_backups(const char *parent) {
        _cleanup_free_ char *path = format("%s%s", parent, strrchr(DH_CONFIG_BACKUPS, '/'));
        _cleanup_close_ int fd = open(path, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        struct stat st;

        if (fd >= 0)
                return cover_existing_backups(fd);

        /* A link is replaced rather than followed, unless the settings let the script write to its target. */
        if (lstat(path, &st) < 0 || (S_ISLNK(st.st_mode) && access(path, W_OK) < 0))
                return add_backups(parent, path);
        return 0;
}

int covers_mount_backups(Error **reterr) {
        _cleanup_free_ char *parent = NULL;
        int r;

        /* Most scripts do not need the directory, so a host that forbids mounts in a unit still runs them. */
        if (untrusted_path_resolve(DH_CONFIG_DIR, &parent, NULL) < 0 || enter_own_mounts() < 0)
                return 0;

        r = cover_backups(parent);
        if (r < 0)
                return fail(reterr, r, "the script cannot get an empty " DH_CONFIG_BACKUPS ": %s", strerror(-r));
        return 0;
}

/* ---- logs ---- */

int covers_copy_folders(const char *folder, const char *copies, Error **reterr) {
        _cleanup_free_ char *pattern = format("%s{,/*,/*/*}", folder);
        _cleanup_(globfree) glob_t found = {};

        assert(folder[0] == '/');

        (void) glob(pattern, GLOB_BRACE | GLOB_ONLYDIR, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                _cleanup_free_ char *copy = format("%s%s", copies, found.gl_pathv[i]);
                struct stat st;
                int r;

                if (stat(found.gl_pathv[i], &st) < 0 || !S_ISDIR(st.st_mode))
                        continue;

                r = untrusted_path_make(copy, 0755);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be created: %s", copy, strerror(-r));
                if (chown(copy, st.st_uid, st.st_gid) < 0 || chmod(copy, st.st_mode & 07777) < 0)
                        return fail(reterr, -errno, "the owner of %s cannot be set: %s", copy, strerror(errno));
        }
        return 0;
}
