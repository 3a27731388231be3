/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-io.h"

#include <assert.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"

void unit_io_done(UnitIo *io) {
        if (io->path)
                (void) unlink(io->path);
        free(io->path);
        closep(&io->fd);
        *io = UNIT_IO_NONE;
}

static int fail_to_make(const UnitIo *io, int error, Error **reterr) {
        return fail(reterr, error, "%s cannot be created: %s", io->path, strerror(-error));
}

/* On failure, the caller's unit_io_done() removes what was made. */
static int open_unit_io(const char *unit, const char *suffix, mode_t type, UnitIo *io, Error **reterr) {
        assert(unit);
        assert(io && !io->path);

        io->path = format(UNIT_IO_DIR "/%s.%s", unit, suffix);

        (void) unlink(io->path); /* left by a process that was killed */
        if (type == S_IFIFO && mkfifo(io->path, 0600) < 0)
                return fail_to_make(io, -errno, reterr);

        io->fd = open(io->path, O_RDWR | O_CREAT | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (io->fd < 0)
                return fail_to_make(io, -errno, reterr);

        return 0;
}

int unit_io_open_input(const char *unit, const char *text, UnitIo *ret, Error **reterr) {
        int r;

        r = open_unit_io(unit, "in", S_IFREG, ret, reterr);
        if (r < 0)
                return r;

        r = write_all(ret->fd, text, strlen(text));
        if (r < 0)
                return fail_to_make(ret, r, reterr);

        return 0;
}

int unit_io_open_output(const char *unit, UnitIo *ret, Error **reterr) {
        return open_unit_io(unit, "out", S_IFREG, ret, reterr);
}

int unit_io_open_fifo(const char *unit, uid_t writer, UnitIo *ret, Error **reterr) {
        int r;

        r = open_unit_io(unit, "out", S_IFIFO, ret, reterr);
        if (r < 0)
                return r;
        if (fchown(ret->fd, writer, (gid_t) -1) < 0)
                return fail_to_make(ret, -errno, reterr);

        return 0;
}
