/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "isolation.h"

#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include "basic/names.h"
#include "basic/process.h"
#include "basic/string-util.h"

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

        (void) unsetenv(ISOLATION_VARIABLE);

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

        child = fork();
        if (child < 0)
                return fail(reterr, -errno, "the script's process cannot be created: %s", strerror(errno));
        if (child > 0)
                _exit(wait_for_isolated(child));

        return mount_own_proc(reterr);
}
