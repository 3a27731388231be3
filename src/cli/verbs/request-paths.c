/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "request-paths.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "kinds/kinds.h"

int request_set_path(const char *name, const char *path) {
        if (!text_is_utf8(path)) {
                say_error("The path %s is not UTF-8", path);
                return EXIT_FAILED;
        }

        request_set(name, json_string(path));
        return EXIT_DONE;
}

/* The caller may be denied a folder that its owner can enter, as root is on NFS. The job then looks at it. */
int request_path(const char *name, const char *path) {
        _cleanup_free_ char *real = realpath(path, NULL);

        if (!real && (errno != EACCES || *path != '/' || !streq(name, "installer-dir"))) {
                fprintf(stderr, "dhetcd: %s: %s\n", path, strerror(errno));
                return EXIT_FAILED;
        }
        return request_set_path(name, real ?: path);
}

int request_select_kind(const JobKind **kind) {
        const JobKind *variant = job_kind_with_installer(*kind);

        if (args.installer_dir)
                *kind = variant;
        else if (variant != *kind && (args.all_roles || args.options.no_ssh_check)) {
                say_error("--%s requires --installer-dir=", args.all_roles ? "all-roles" : "no-ssh-check");
                return EXIT_USAGE;
        }

        if (args.all_roles)
                request_set("all-roles", json_true());
        return EXIT_DONE;
}

/* The worker passes the agent on only if the caller owns the folder. */
int request_installer(const JobKind *kind) {
        const char *agent = getenv("SSH_AUTH_SOCK");
        _cleanup_free_ char *socket = agent ? realpath(agent, NULL) : NULL;

        if (!args.installer_dir && !job_find_option(kind, "installer-dir")->required)
                return EXIT_DONE;
        if (!args.installer_dir && !args.host) {
                args.installer_dir = installer_configured_dir();
                request_set("downgrade", json_false());
        }
        if (!args.installer_dir) {
                fprintf(stderr, "dhetcd: Name the directory of the installer with --installer-dir=\n");
                return EXIT_USAGE;
        }
        if (args.host) {
                fprintf(stderr, "dhetcd: --installer-dir= names a directory of this host, and excludes --host\n");
                return EXIT_USAGE;
        }

        if (socket && request_set_path("ssh-agent", socket) != EXIT_DONE)
                return EXIT_FAILED;
        return request_path("installer-dir", args.installer_dir);
}

void note_unused_installer(void) {
        _cleanup_free_ char *dir = NULL;

        if (args.installer_dir || args.host || args.quiet || args.json != JSON_OFF)
                return;

        dir = installer_dir_unless_older(installer_configured_dir());
        if (dir)
                say_note("Note: dhetcd-add@ runs the Deephaven installer, but this command leaves it out",
                         advise_text("To include it, use plan, rehearse, schedule or grow with --installer-dir=%s",
                                     SHELL_QUOTED(dir)));
}
