/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etc-frame.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "systemd/unit-io.h"

#define ENTRIES_MAX 4096U
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+@"

void etc_frame_done(EtcFrame *frame) {
        if (frame->path)
                (void) (remove_tree(frame->path) < 0);
        free(frame->path);
        strv_free(frame->binds);
}

static int copy_link(const char *from, const char *to) {
        char target[PATH_MAX];
        ssize_t n = readlink(from, target, sizeof(target) - 1);

        if (n < 0)
                return -errno;

        target[n] = '\0';
        return symlink(target, to) < 0 ? -errno : 0;
}

static int add_entry(EtcFrame *frame, const char *name) {
        _cleanup_free_ char *real = format("/etc/%s", name), *place = format("%s/%s", frame->path, name);
        struct stat st;
        int r;

        if (lstat(real, &st) < 0)
                return -errno;
        if (S_ISLNK(st.st_mode))
                return copy_link(real, place);
        if (!S_ISDIR(st.st_mode) && !S_ISREG(st.st_mode))
                return 0;

        r = S_ISDIR(st.st_mode) ? mkdir(place, 0700) : mknod(place, S_IFREG | 0600, 0);
        if (r < 0)
                return -errno;

        strv_appendf(&frame->binds, "-/etc/%s", name);

        strv_append(&frame->binds, real);
        return 0;
}

int etc_frame_make(EtcFrame *ret, Error **reterr) {
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int etc = -EBADF;
        int r;

        if (path_exists("/etc/selinux/config") <= 0)
                return 0;

        etc = open("/etc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        r = etc < 0 ? -errno : list_directory(etc, ENTRIES_MAX, &names);
        if (r < 0)
                return fail(reterr, r, "/etc cannot be read: %s", strerror(-r));

        ret->path = format(UNIT_IO_DIR "/etc-%d", (int) getpid());
        strv_append(&ret->binds, ret->path);
        strv_append(&ret->binds, "/etc");

        (void) (remove_tree(ret->path) < 0); /* of a killed process that had this PID */
        if (mkdir(ret->path, 0755) < 0 || chmod(ret->path, 0755) < 0)
                return fail(reterr, -errno, "%s cannot be created: %s", ret->path, strerror(errno));

        STRV_FOREACH (name, names) {
                /* systemd does not quote a name when it writes a transient unit's file. */
                if ((*name)[strspn(*name, NAME_CHARACTERS)] != '\0')
                        continue;

                r = add_entry(ret, *name);
                if (r < 0 && r != -ENOENT)
                        return fail(reterr, r, "%s/%s cannot be created: %s", ret->path, *name, strerror(-r));
        }
        return 0;
}
