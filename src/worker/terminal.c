/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "terminal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

#include "basic/cleanup.h"
#include "deephaven/login-environment.h"

#define OUTPUT_VARIABLE "DHETCD_OUTPUT"
#define EXIT_STDOUT 209 /* as in systemd.exec(5) */

static int redirect_output(const char *path) {
        /* Without a reader, this fails instead of waiting for one. */
        _cleanup_close_ int fd = open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

        if (fd < 0 || fcntl(fd, F_SETFL, 0) < 0 || dup2(fd, STDOUT_FILENO) < 0 || dup2(fd, STDERR_FILENO) < 0)
                return -errno;
        return 0;
}

int terminal_exec(const char *device, char *const *argv) {
        const char *output = getenv(OUTPUT_VARIABLE);
        _cleanup_(config_freep) Config *config = NULL;
        int fd, error, r;

        r = output ? redirect_output(output) : 0;
        if (r < 0) {
                fprintf(stderr, "%s cannot be opened: %s\n", output, strerror(-r));
                return EXIT_STDOUT;
        }
        (void) unsetenv(OUTPUT_VARIABLE);

        fd = *device ? open(device, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1;

        /* Most programs need no terminal, so they are run all the same. */
        if (*device && (fd < 0 || ioctl(fd, TIOCSCTTY, 0) < 0 || dup2(fd, STDIN_FILENO) < 0))
                fprintf(stderr, "%s runs without a terminal, which sudo may require: %s\n", argv[0], strerror(errno));

        /* The settings may be closed to the owner of the installer. */
        if (config_load(NULL, &config, NULL, NULL) >= 0)
                login_environment_apply(config);

        execvp(argv[0], argv);
        error = errno;
        fprintf(stderr, "%s cannot be executed: %s\n", argv[0], strerror(error));
        return error == ENOENT ? 127 : 126;
}
