/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "terminal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "basic/cleanup.h"
#include "basic/string-util.h"
#include "deephaven/login-environment.h"
#include "host/scripts/dialog.h"

#define OUTPUT_VARIABLE "DHETCD_OUTPUT"
#define AGENT_VARIABLE "DHETCD_SSH_AGENT"
#define EXIT_STDOUT 209 /* as in systemd.exec(5) */

static int redirect_output(const char *path) {
        /* Without a reader, this fails instead of waiting for one. */
        _cleanup_close_ int fd = open(path, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

        if (fd < 0 || fcntl(fd, F_SETFL, 0) < 0 || dup2(fd, STDOUT_FILENO) < 0 || dup2(fd, STDERR_FILENO) < 0)
                return -errno;
        return 0;
}

/* The agent of the caller's login counts more than one that a profile names, and less than Environment=. */
static void pass_agent(const Config *config) {
        const char *socket = getenv(AGENT_VARIABLE);

        if (config)
                STRV_FOREACH (assignment, config->script_environment)
                        if (strncmp(*assignment, "SSH_AUTH_SOCK=", strlen("SSH_AUTH_SOCK=")) == 0)
                                socket = NULL;

        if (socket && *socket)
                (void) setenv("SSH_AUTH_SOCK", socket, /* overwrite= */ true);
        (void) unsetenv(AGENT_VARIABLE);
}

int terminal_exec(const char *device, char *const *argv) {
        const char *output = getenv(OUTPUT_VARIABLE);
        _cleanup_(config_freep) Config *config = NULL;
        int r;

        r = output ? redirect_output(output) : 0;
        if (r < 0) {
                fprintf(stderr, "%s cannot be opened: %s\n", output, strerror(-r));
                return EXIT_STDOUT;
        }
        (void) unsetenv(OUTPUT_VARIABLE);

        /* The settings may be closed to the owner of the installer. */
        if (config_load(NULL, &config, NULL, NULL) >= 0)
                login_environment_apply(config, /* assignments= */ NULL);
        pass_agent(config);

        if (*device)
                r = dialog_run(argv, config ? config->script_answers : NULL, /* secrets= */ NULL);
        else {
                execvp(argv[0], argv);
                r = -errno;
        }
        if (r >= 0)
                return r;

        fprintf(stderr, "%s cannot be executed: %s\n", argv[0], strerror(-r));
        return r == -ENOENT ? 127 : 126;
}
