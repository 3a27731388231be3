/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "isolation.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "basic/names.h"
#include "basic/process.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

/* ---- writes that are discarded ---- */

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

/* Covers a folder, which may be too large to copy, with a tmpfs that shows the same entries. Those in `writable` are
 * copies, and the others stay read-only. */
static int cover_folder(const char *folder, char *const *writable) {
        _cleanup_(closedirp) DIR *d = opendir(folder);
        struct stat st;

        if (!d || fstat(dirfd(d), &st) < 0 || mount("tmpfs", folder, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0700") < 0)
                return -errno;

        for (const struct dirent *e; (e = readdir(d));) {
                _cleanup_free_ char *source = format("/proc/self/fd/%d/%s", dirfd(d), e->d_name),
                                    *path = format("%s/%s", folder, e->d_name);
                int r;

                if (streq(e->d_name, ".") || streq(e->d_name, ".."))
                        continue;

                r = show_covered_entry(source, path, strv_contains(writable, path));
                if (r < 0 && r != -ENOENT)
                        return r;
        }
        return chown(folder, st.st_uid, st.st_gid) < 0 || chmod(folder, st.st_mode & 07777) < 0 ? -errno : 0;
}

static int cover_folders_of_write_paths(Error **reterr) {
        _cleanup_free_ char *list = xstrdup(getenv(ISOLATION_VARIABLE) ?: "");
        _cleanup_strv_ char **paths = NULL, **folders = NULL;
        char *saved = NULL;

        (void) unsetenv(ISOLATION_VARIABLE);

        for (char *path = strtok_r(list, ":", &saved); path; path = strtok_r(NULL, ":", &saved)) {
                strv_append(&paths, path);
                strv_append_once(&folders, dirname(path));
        }

        STRV_FOREACH (folder, folders) {
                int r;

                if (streq(*folder, "/")) /* a mount there would cover nothing */
                        continue;

                r = cover_folder(*folder, paths);
                if (r < 0)
                        return fail(reterr, r, "the script cannot get a copy of %s: %s", *folder, strerror(-r));
        }
        return 0;
}

/* ---- systemd and the other processes ---- */

/* monit's socket may be anywhere, so its programs are hidden instead. InaccessiblePaths= is not used, because SELinux
 * limits the types of file on which PID 1 may mount. */
static int hide_supervisors(Error **reterr) {
        static const char dh_monit[] = DH_MONIT;
        static const char *const paths[] = { "/run/systemd/private",
                                             "/run/systemd/io.systemd.Manager",
                                             "/run/dbus/system_bus_socket",
                                             "/run/initctl",
                                             "/usr/bin/monit",
                                             "/usr/local/bin/monit",
                                             dh_monit };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++)
                if (mount("/dev/null", paths[i], NULL, MS_BIND, NULL) < 0 && errno != ENOENT)
                        return fail(reterr, -errno, "%s cannot be hidden: %s", paths[i], strerror(errno));
        return 0;
}

/* The new /proc covers the mounts of ProtectKernelTunables=. */
static int mount_own_proc(Error **reterr) {
        static const char *const tunables[] = { "/proc/sys", "/proc/sysrq-trigger", "/proc/irq" };

        if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) < 0)
                return fail(reterr, -errno, "/proc cannot be mounted: %s", strerror(errno));

        for (size_t i = 0; i < ELEMENTSOF(tunables); i++) {
                if (mount(tunables[i], tunables[i], NULL, MS_BIND, NULL) < 0 && errno == ENOENT)
                        continue;
                if (mount(NULL, tunables[i], NULL, MS_BIND | MS_REMOUNT | MS_RDONLY, NULL) < 0)
                        return fail(reterr, -errno, "%s cannot be made read-only: %s", tunables[i], strerror(errno));
        }
        return 0;
}

/* The unit's timeout is the deadline. Its SIGTERM is for the script. */
static int wait_for_isolated(pid_t child) {
        int status;

        (void) signal(SIGTERM, SIG_IGN);
        if (waitpid(child, &status, 0) < 0 || !WIFEXITED(status))
                return EXIT_FAILURE;
        return WEXITSTATUS(status);
}

int isolation_enter(Error **reterr) {
        pid_t child;
        int r;

        r = process_check_private_network(reterr);
        if (r < 0)
                return r;

        if (unshare(CLONE_NEWNS | CLONE_NEWPID) < 0 || mount(NULL, "/", NULL, MS_SLAVE | MS_REC, NULL) < 0)
                return fail(reterr, -errno, "the script cannot get its own namespaces: %s", strerror(errno));
        if (mount("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, NULL) < 0 && errno != ENOENT)
                return fail(reterr, -errno, "/dev/shm cannot be hidden: %s", strerror(errno));

        r = hide_supervisors(reterr);
        if (r < 0)
                return r;

        r = cover_folders_of_write_paths(reterr);
        if (r < 0)
                return r;

        child = fork();
        if (child < 0)
                return fail(reterr, -errno, "the script's process cannot be created: %s", strerror(errno));
        if (child > 0)
                _exit(wait_for_isolated(child));

        return mount_own_proc(reterr);
}

/* ---- logs ---- */

int isolation_copy_folders(const char *folder, const char *copies, Error **reterr) {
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
