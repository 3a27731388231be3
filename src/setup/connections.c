/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "connections.h"

#include <glob.h>
#include <signal.h>

#include "disk/revocation.h"

#define END_TRIES 50U
#define END_PAUSE_USEC 100000U
#define LINE_SIZE 256U

/* Reads the start of a file of /proc. A process that has ended has an empty one. */
static const char *read_start(char ret[static LINE_SIZE], const char *path) {
        _cleanup_(fclosep) FILE *f = fopen(path, "re");

        ret[f ? fread(ret, 1, LINE_SIZE - 1, f) : 0] = '\0';
        return ret;
}

/* sshd names the process of a login "sshd: ACCOUNT" or "sshd-session: ACCOUNT", and appends "@notty" for a command. */
static bool is_login_of(const char *folder, const char *account) {
        _cleanup_free_ char *path = format("%s/cmdline", folder);
        char title[LINE_SIZE];
        const char *name = strstr(read_start(title, path), ": ");

        if (strncmp(title, "sshd", 4) != 0 || !name || strncmp(name + 2, account, strlen(account)) != 0)
                return false;

        name += 2 + strlen(account);
        return *name == '@' || name[strspn(name, " ")] == '\0';
}

/* sshd starts the bridge through the account's shell. bash replaces itself with the bridge, but dash forks. */
static bool runs_bridge(const char *pid, bool or_grandchild) {
        _cleanup_free_ char *path = format("/proc/%s/task/%s/children", pid, pid);
        char children[LINE_SIZE], name[LINE_SIZE], *rest = NULL;

        (void) read_start(children, path);
        for (const char *child = strtok_r(children, " ", &rest); child; child = strtok_r(NULL, " ", &rest)) {
                _cleanup_free_ char *comm = format("/proc/%s/comm", child);

                if (streq(read_start(name, comm), "systemd-stdio-b\n") || (or_grandchild && runs_bridge(child, false)))
                        return true;
        }
        return false;
}

static bool has_socket(const char *folder, char *const *sockets) {
        _cleanup_free_ char *pattern = format("%s/fd/*", folder);
        _cleanup_(globfree) glob_t found = {};
        bool has = false;

        if (glob(pattern, GLOB_NOSORT, NULL, &found) != 0)
                return false;

        STRV_FOREACH (link, found.gl_pathv) {
                char target[LINE_SIZE] = "";

                has |= readlink(*link, target, sizeof(target) - 1) > 0 && strv_contains(sockets, target);
        }
        return has;
}

/* Returns the number of connections. An ordinary account may have others from the same host, which run no bridge. */
static int signal_connections(const char *account, const char *from, int signal) {
        _cleanup_strv_ char **sockets = NULL;
        _cleanup_(globfree) glob_t found = {};
        int n = 0, r;

        r = revocation_list_sockets(from, NULL, &sockets);
        if (r < 0)
                return r;
        if (glob("/proc/[1-9]*", GLOB_NOSORT, NULL, &found) != 0)
                return -EIO;

        STRV_FOREACH (folder, found.gl_pathv) {
                const char *pid = *folder + strlen("/proc/");

                if (!is_login_of(*folder, account) || !has_socket(*folder, sockets))
                        continue;
                if (!streq(account, LOGIN_ACCOUNT) && !runs_bridge(pid, /* or_grandchild= */ true))
                        continue;

                (void) kill((pid_t) strtol(pid, NULL, 10), signal);
                n++;
        }
        return n;
}

int connections_count(const char *account, const char *from) {
        return signal_connections(account, from, 0);
}

int connections_end(const char *account, const char *from) {
        for (unsigned i = 0; i < END_TRIES; i++) {
                int r = signal_connections(account, from, SIGKILL);
                if (r <= 0)
                        return r;

                (void) usleep(END_PAUSE_USEC);
        }
        return -ETIMEDOUT;
}
