/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "scratch-file.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/statvfs.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define MARGIN ((uint64_t) 192 << 20)

void scratch_file_done(ScratchFile *f) {
        if (!f->path)
                return;

        (void) unlink(f->path);
        close(f->fd);
        free(TAKE_PTR(f->path));
}

static ScratchFile *registered;

static void remove_registered(void) {
        scratch_file_done(registered);
}

static void remove_registered_and_raise(int number) {
        if (registered->path)
                (void) unlink(registered->path);
        (void) raise(number);
}

void scratch_file_remove_at_exit(ScratchFile *f) {
        static const int signals[] = { SIGHUP, SIGINT, SIGQUIT, SIGPIPE, SIGTERM };
        const struct sigaction action = { .sa_handler = remove_registered_and_raise, .sa_flags = (int) SA_RESETHAND };

        registered = f;
        (void) atexit(remove_registered);
        for (size_t i = 0; i < ELEMENTSOF(signals); i++) {
                struct sigaction old;

                if (sigaction(signals[i], NULL, &old) >= 0 && old.sa_handler == SIG_DFL)
                        (void) sigaction(signals[i], &action, NULL);
        }
}

int scratch_file_open(const char *dir, ScratchFile *ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" SCRATCH_FILE_PREFIX "XXXXXX", dir);
        int fd;

        (void) (remove_unfinished(dir) < 0);
        fd = mkostemp(path, O_CLOEXEC);
        if (fd < 0)
                return fail(reterr, -errno, "no temporary file can be created in %s: %s", dir, strerror(errno));

        (void) flock(fd, LOCK_EX | LOCK_NB); /* remove_unfinished() spares a file that is locked */
        *ret = (ScratchFile){ TAKE_PTR(path), fd };
        return root_owned_check(ret->path, reterr);
}

int scratch_file_check_room(const ScratchFile *f, uint64_t bytes, Error **reterr) {
        struct statvfs fs;
        uint64_t available;

        if (fstatvfs(f->fd, &fs) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", f->path, strerror(errno));

        available = (uint64_t) fs.f_bavail * fs.f_frsize;
        if (available < MARGIN || available - MARGIN < bytes)
                return fail(reterr, -ENOSPC, "%.*s has too little space for a temporary copy of the backup",
                            (int) (strrchr(f->path, '/') - f->path), f->path,
                            advise_text("Free some space, or set Directory= in the section [backup] of dhetcd.conf"));
        return 0;
}

int scratch_file_append(const ScratchFile *f, const void *data, size_t size, Error **reterr) {
        int r;

        r = scratch_file_check_room(f, size, reterr);
        if (r < 0)
                return r;

        r = write_all(f->fd, data, size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", f->path, strerror(-r));
        return 0;
}
