/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "terminal.h"

#include <fcntl.h>
#include <string.h>
#include <sys/ioctl.h>

#include "basic/cleanup.h"

int terminal_exec(const char *device, char *const *argv) {
        int fd = *device ? open(device, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1, error;

        /* Most programs need no terminal, so they are run all the same. */
        if (*device && (fd < 0 || ioctl(fd, TIOCSCTTY, 0) < 0 || dup2(fd, STDIN_FILENO) < 0))
                fprintf(stderr, "%s runs without a terminal, which sudo may require: %s\n", argv[0], strerror(errno));

        execvp(argv[0], argv);
        error = errno;
        fprintf(stderr, "%s cannot be executed: %s\n", argv[0], strerror(error));
        return error == ENOENT ? 127 : 126;
}
