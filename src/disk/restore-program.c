/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcdutl exists from etcd 3.5 on, and etcdctl restores up to 3.5. Each writes a data directory for the etcd of its own
 * minor version. */

#include "restore-program.h"

#include <assert.h>
#include <stdio.h>
#include <unistd.h>

#include "basic/advice.h"
#include "basic/process.h"
#include "basic/string-util.h"

#define VERSION_SECONDS 30U
#define ETCDCTL_MINOR_MAX 5

/* Returns N for version 3.N; 0 if the program prints no such version; -ENOENT if it is not installed. */
static int minor_version(const char *path, const char *argument) {
        _cleanup_free_ char *output = NULL;
        const char *at;
        int minor, r;

        if (access(path, X_OK) < 0)
                return -ENOENT;

        r = program_read((const char *const[]){ path, argument, NULL }, VERSION_SECONDS, &output);
        if (r < 0)
                return r;
        if (r > 0)
                return -ENOEXEC;

        at = strcasestr(output, "version: 3.");
        if (!at || sscanf(at + strlen("version: 3."), "%2d", &minor) != 1 || minor < 0)
                return 0;
        return minor;
}

/* Returns the minor version of the first etcd that prints one, but prefers `wanted` where there are several; else 0. */
static int etcd_minor_version(const char *const *directories, int wanted) {
        int first = 0;

        for (; *directories; directories++) {
                _cleanup_free_ char *path = format("%s/etcd", *directories);
                int minor;

                minor = minor_version(path, "--version");
                if (minor == wanted)
                        return minor;
                if (minor > 0 && first == 0)
                        first = minor;
        }
        return first;
}

/* An unknown version is no objection: a rescue is the last resort, and a failed restore is rolled back. */
static int check_program(const char *const *directories, const char *path, bool is_etcdctl, Error **reterr) {
        int minor, etcd;

        minor = minor_version(path, "version");
        if (minor == -ENOENT)
                return -ENOENT;
        if (minor < 0)
                return fail(reterr, -ENOEXEC, "\"%s version\" fails", path);
        if (minor == 0)
                return 0;
        if (is_etcdctl && minor > ETCDCTL_MINOR_MAX)
                return fail(reterr, -EOPNOTSUPP, "%s is from etcd 3.%d, in which only etcdutl can restore", path,
                            minor);

        etcd = etcd_minor_version(directories, minor);
        if (etcd > 0 && etcd != minor)
                return fail(reterr, -EOPNOTSUPP, "%s is from etcd 3.%d, but this host has etcd 3.%d", path, minor,
                            etcd);
        return 0;
}

int restore_program_find(const char *const *directories, char **ret, Error **reterr) {
        static const char *const standard[] = { "/usr/bin", "/usr/local/bin", NULL };
        static const char *const names[] = { "etcdutl", "etcdctl" };
        _cleanup_free_ char *where = NULL;
        _cleanup_free_ Error *objections = NULL;
        int error = 0;

        assert(ret);

        if (!directories)
                directories = standard;

        for (size_t i = 0; i < ELEMENTSOF(names); i++)
                for (const char *const *directory = directories; *directory; directory++) {
                        _cleanup_free_ char *path = format("%s/%s", *directory, names[i]);
                        _cleanup_free_ Error *why = NULL;
                        int r;

                        r = check_program(directories, path, streq(names[i], "etcdctl"), &why);
                        if (r >= 0) {
                                *ret = TAKE_PTR(path);
                                return 0;
                        }
                        if (r != -ENOENT)
                                error = fail_also(&objections, error, r, why);
                }

        where = strv_join((char *const *) directories, " or ");
        return fail(reterr, -ENOENT, "the backup cannot be restored on this host: %s",
                    objections ?: PLAIN("etcdutl and etcdctl were not found"),
                    advise_text("Install the etcdutl (for etcd 3.4: etcdctl) that belongs to its etcd in %s", where));
}

bool restore_program_bumps(const char *program) {
        const char *const argv[] = { program, "snapshot", "restore", "--help", NULL };
        _cleanup_free_ char *output = NULL;

        return program_read(argv, VERSION_SECONDS, &output) >= 0 && strstr(output, "--bump-revision");
}

char **restore_program_command(const RestoreCommand *c) {
        const char *const always[] = {
                c->program,
                "snapshot",
                "restore",
                c->snapshot,
                "--name",
                c->name,
                "--initial-advertise-peer-urls",
                c->peer_url,
                "--initial-cluster",
                c->cluster,
                "--initial-cluster-token",
                c->token,
                "--skip-hash-check",
                NULL,
        };
        char **command = strv_copy((char *const *) always);

        if (c->bump > 0) {
                strv_appendf(&command, "--bump-revision=%lld", (long long) c->bump);
                strv_append(&command, "--mark-compacted");
        }

        return command;
}
