/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Runs etcd as dh-etcd.service would, and takes systemd's place in waiting for it. */

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd/etcd-log.h"
#include "task.h"
#include "trial.h"

#define CONFIG_PATH TRIAL_DIR "/config.yaml"
#define NOTIFY_NAME "dhetcd-trial" /* an abstract socket belongs to its network */
#define LOG_SIZE_MAX (4U * 1024U * 1024U)
#define PAUSE_MSEC 20

void trial_etcd_done(TrialEtcd *etcd) {
        if (etcd->pid > 0 && kill(etcd->pid, SIGKILL) >= 0)
                (void) waitpid(etcd->pid, NULL, 0);
        closep(&etcd->log);
}

static int become_etcd(const TrialInput *input, Error **reterr) {
        ServiceAccount etcd;
        int r;

        r = service_account_find(input->user, input->group, input->groups, &etcd, reterr);
        if (r < 0)
                return r;

        r = service_account_become(&etcd);
        if (r < 0)
                return fail(reterr, r, "it cannot run as %s: %s", input->user, strerror(-r));
        return 0;
}

/* Returns only after a failure. The standard input has root's password, so etcd does not inherit it. */
static int exec_etcd(const TrialInput *input, int log, Error **reterr) {
        _cleanup_close_ int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
        const char *program = input->program;
        int r;

        if (null < 0 || dup2(null, STDIN_FILENO) < 0 || dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0 ||
            chdir(TRIAL_DIR) < 0)
                return -errno;

        r = become_etcd(input, reterr);
        if (r < 0)
                return r;

        if (access(DH_ETCD_CONFIG, R_OK) < 0)
                return fail(reterr, -errno, "open %s: %s", DH_ETCD_CONFIG, strerror(errno));

        r = write_file_durable(CONFIG_PATH, input->config, strlen(input->config), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return r;

        /* etcd refuses a variable that has the same meaning as one of its arguments. */
        STRV_FOREACH (assignment, input->environment)
                (void) putenv(*assignment);
        if (unsetenv("ETCD_CONFIG_FILE") < 0 || setenv("NOTIFY_SOCKET", "@" NOTIFY_NAME, 1) < 0)
                return -errno;

        execv(program, (char *const[]){ (char *) program, (char *) "--config-file", (char *) CONFIG_PATH, NULL });
        return fail(reterr, -errno, "%s cannot be run: %s", program, strerror(errno));
}

static int open_notify_socket(void) {
        const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = "\0" NOTIFY_NAME };
        _cleanup_close_ int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

        if (fd < 0 || bind(fd, (const struct sockaddr *) &address,
                           offsetof(struct sockaddr_un, sun_path) + sizeof(NOTIFY_NAME)) < 0)
                return -errno;
        return TAKE_FD(fd);
}

/* etcd sends no other message than READY=1. */
static int wait_until_ready(TrialEtcd *etcd, int notify, uint64_t timeout, Error **reterr) {
        uint64_t deadline = now_boot() + timeout;

        while (poll(&(struct pollfd){ .fd = notify, .events = POLLIN }, 1, PAUSE_MSEC) <= 0) {
                int status;

                if (now_boot() >= deadline)
                        return fail(reterr, -ETIME, "it was not ready within %" PRIu64 " s", timeout / USEC_PER_SEC);
                if (waitpid(etcd->pid, &status, WNOHANG) != etcd->pid)
                        continue;

                etcd->pid = 0;
                if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
                        return fail(reterr, -EINTR, "it was killed");
                if (WIFSIGNALED(status))
                        return fail(reterr, -ECHILD, "it was killed by signal %d", WTERMSIG(status));
                return fail(reterr, -ECHILD, "it exited with status %d", WEXITSTATUS(status));
        }

        return 0;
}

int trial_etcd_start(const TrialInput *input, TrialEtcd *etcd, TrialAnswer *answer, Error **reterr) {
        _cleanup_close_ int notify = open_notify_socket();
        _cleanup_free_ Error *why = NULL;

        if (notify < 0)
                return fail(reterr, notify, "the socket for etcd's start cannot be opened: %s", strerror(-notify));

        etcd->log = memfd_create("log", MFD_CLOEXEC);
        if (etcd->log < 0)
                return -errno;
        if (chmod(TRIAL_DIR, 01777) < 0)
                return fail(reterr, -errno, TRIAL_DIR " cannot be opened to etcd: %s", strerror(errno));

        etcd->pid = fork();
        if (etcd->pid < 0)
                return -errno;
        if (etcd->pid == 0) {
                int r = exec_etcd(input, etcd->log, &why);

                dprintf(etcd->log, "fatal error: %s\n", error_text(why, r));
                _exit(EXIT_FAILURE);
        }

        answer->error = wait_until_ready(etcd, notify, input->timeout, &why);
        answer->why = pool_text(&answer->pool, why ? why->text : NULL);
        answer->started = answer->error >= 0;
        return answer->started;
}

int trial_etcd_explain(const TrialEtcd *etcd, TrialAnswer *answer) {
        _cleanup_free_ char *text = xcalloc(1, LOG_SIZE_MAX + 1), *failure = NULL, *rejection = NULL;
        _cleanup_strv_ char **lines = NULL;
        char *saved = NULL;

        if (pread(etcd->log, text, LOG_SIZE_MAX, 0) < 0)
                return -errno;

        for (char *line = strtok_r(text, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved))
                strv_append(&lines, line);

        rejection = etcd_log_rejection(lines);
        answer->rejection = pool_text(&answer->pool, rejection);

        /* etcd may also crash after its start, when it reads a damaged page. */
        failure = etcd_log_failure(lines);
        if (failure) {
                answer->started = false;
                answer->error = -ECHILD;
                answer->why = pool_text(&answer->pool, failure);
        }

        if (!answer->started)
                STRV_FOREACH (line, lines)
                        fprintf(stderr, SD_DEBUG "%s\n", *line);
        return 0;
}
