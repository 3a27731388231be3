/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The input and output of a transient unit, as files in UNIT_IO_DIR. No descriptor is passed over the bus: SELinux
 * denies the bus those of a service, and the bus then drops the sender. */

#include <sys/types.h>

#include "basic/error.h"

#define UNIT_IO_DIR "/run/dhetcd" /* the RuntimeDirectory= of dhetcdd.service */

typedef struct UnitIo {
        char *path;
        int fd;
} UnitIo;

#define UNIT_IO_NONE ((UnitIo){ .fd = -EBADF })

/* Closes and removes the file. */
void unit_io_done(UnitIo *io);

/* These make regular files that only root can open, for the input and output of a TransientUnit. */
int unit_io_open_input(const char *unit, const char *text, UnitIo *ret, Error **reterr) _must_check_;
int unit_io_open_output(const char *unit, UnitIo *ret, Error **reterr) _must_check_;

/* Makes a FIFO that only `writer` can open; reading it never blocks. The unit's own process has to open it, which
 * RHEL's SELinux policy denies systemd. */
int unit_io_open_fifo(const char *unit, uid_t writer, UnitIo *ret, Error **reterr) _must_check_;
