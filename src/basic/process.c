/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "advice.h"
#include "string-util.h"

#define STATUS_TIMED_OUT 124
#define STATUS_CANNOT_RUN 126
#define STATUS_NOT_FOUND 127

int process_spawn(char *const *command, int in, int out, int err, pid_t *ret) {
        const int ours[] = { in, out, err };
        posix_spawn_file_actions_t actions;
        posix_spawnattr_t attributes;
        sigset_t none, all;
        int r;

        if (posix_spawn_file_actions_init(&actions) != 0 || posix_spawnattr_init(&attributes) != 0)
                out_of_memory();
        sigemptyset(&none);
        sigfillset(&all);
        sigdelset(&all, SIGKILL);
        sigdelset(&all, SIGSTOP);

        r = posix_spawnattr_setsigmask(&attributes, &none);
        if (r == 0)
                r = posix_spawnattr_setsigdefault(&attributes, &all);
        if (r == 0)
                r = posix_spawnattr_setflags(&attributes,
                                             POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
        for (int i = 0; i < 3 && r == 0; i++)
                if (ours[i] >= 0)
                        r = posix_spawn_file_actions_adddup2(&actions, ours[i], i);
        if (r == 0)
                r = posix_spawnp(ret, command[0], &actions, &attributes, command, environ);

        posix_spawnattr_destroy(&attributes);
        posix_spawn_file_actions_destroy(&actions);

        /* With sudo's "noexec", a preloaded library returns -1 in place of an errno. */
        return r < 0 ? -EACCES : -r;
}

/* Environment and deadline are those of env(1) and timeout(1), whose exit statuses say what they could not do. */
static int run_captured(const char *const *argv, unsigned seconds, bool with_errors, char **ret_output) {
        _cleanup_free_ char *buffer = xcalloc(1, PROGRAM_OUTPUT_MAX), *limit = format("%u", seconds);
        const char *const before[] = { "env",      "-i",
                                       "LC_ALL=C", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                                       "timeout",  "-k1",
                                       limit,      NULL };
        _cleanup_close_ int nothing = open("/dev/null", O_RDWR | O_CLOEXEC), out = -EBADF;
        _cleanup_strv_ char **command = NULL;
        int pair[2], r = 0, status;
        size_t n;
        FILE *in;
        pid_t pid;

        for (const char *const *word = before; *word; word++)
                strv_append(&command, *word);
        for (const char *const *word = argv; *word; word++)
                strv_append(&command, *word);
        if (nothing < 0 || pipe2(pair, O_CLOEXEC) < 0)
                return -errno;
        out = pair[1];
        in = check_alloc(fdopen(pair[0], "r"));
        r = process_spawn(command, nothing, out, with_errors ? out : nothing, &pid);
        close(TAKE_FD(out));
        n = r < 0 ? 0 : fread(buffer, 1, PROGRAM_OUTPUT_MAX, in);
        fclose(in); /* who has more to say is ended by it */
        while (r >= 0 && waitpid(pid, &status, 0) < 0)
                r = errno == EINTR ? 0 : -errno;
        if (r < 0)
                return r;
        if (n == PROGRAM_OUTPUT_MAX)
                return -E2BIG;
        if (!WIFEXITED(status) || strlen(buffer) != n)
                return -EIO;
        *ret_output = TAKE_PTR(buffer);
        return WEXITSTATUS(status);
}

int program_read(const char *const *argv, unsigned seconds, char **ret_output) {
        _cleanup_free_ char *output = NULL;
        int r;

        r = run_captured(argv, seconds, /* with_errors= */ false, &output);
        if (r < 0)
                return r;
        if (r == STATUS_TIMED_OUT)
                return -ETIMEDOUT;
        if (r == STATUS_CANNOT_RUN)
                return -EACCES;
        if (r == STATUS_NOT_FOUND)
                return -ENOENT;

        *ret_output = TAKE_PTR(output);
        return r;
}

int program_call(const char *const *argv, unsigned seconds, Error **reterr) {
        _cleanup_free_ char *output = NULL, *command = strv_join((char *const *) argv, " ");
        int r;

        r = run_captured(argv, seconds, /* with_errors= */ true, &output);
        if (r < 0)
                return fail(reterr, r, "\"%s\" cannot be run: %s", command, strerror(-r));
        if (r == STATUS_TIMED_OUT)
                return fail(reterr, -ETIMEDOUT, "\"%s\" timed out after %u s: %s", command, seconds,
                            quote_output(argv[0], output));
        if (r > 0)
                return fail(reterr, -EIO, "\"%s\" failed with status %d: %s", command, r,
                            quote_output(argv[0], output));
        return 0;
}

int process_check_private_network(Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;
        int r;

        r = address_list(&addresses);
        if (r < 0)
                return fail(reterr, r, "the network addresses cannot be listed: %s", strerror(-r));

        STRV_FOREACH (address, addresses)
                if (address_check(*address) >= 0)
                        return fail(reterr, -EOPNOTSUPP, "systemd cannot give etcd a private network",
                                    advise("To check the limit, run", "sysctl user.max_net_namespaces"));
        return 0;
}
