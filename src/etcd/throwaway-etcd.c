/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "throwaway-etcd.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>

#include "basic/string-util.h"

#define NOTIFY_NAME "dhetcd-throwaway" /* an abstract socket belongs to its network */
#define LOG_SIZE_MAX (4U * 1024U * 1024U)
#define PAUSE_MSEC 20

void throwaway_done(Throwaway *t) {
        if (t->pid > 0 && kill(t->pid, SIGKILL) >= 0)
                (void) waitpid(t->pid, NULL, 0);
        closep(&t->log);
        closep(&t->notify);
        *t = THROWAWAY_NONE;
}

/* The standard input has passwords, so the child does not inherit it. */
static int run_child(int log, ThrowawayExec *exec, const void *userdata, Error **reterr) {
        int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
        sigset_t none;

        sigemptyset(&none);
        if (null < 0 || dup2(null, STDIN_FILENO) < 0 || dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0)
                return -errno;
        if (sigprocmask(SIG_SETMASK, &none, NULL) < 0 || setenv("NOTIFY_SOCKET", "@" NOTIFY_NAME, 1) < 0)
                return -errno;
        return exec(userdata, reterr);
}

int throwaway_start(Throwaway *t, ThrowawayExec *exec, const void *userdata, Error **reterr) {
        const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = "\0" NOTIFY_NAME };

        throwaway_done(t);

        t->notify = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        if (t->notify < 0 || bind(t->notify, (const struct sockaddr *) &address,
                                  offsetof(struct sockaddr_un, sun_path) + sizeof(NOTIFY_NAME)) < 0)
                return fail(reterr, -errno, "the socket for etcd's start cannot be opened: %s", strerror(errno));

        t->log = memfd_create("log", MFD_CLOEXEC);
        if (t->log < 0)
                return -errno;

        t->pid = fork();
        if (t->pid < 0)
                return -errno;
        if (t->pid == 0) {
                Error *why = NULL;
                int r = run_child(t->log, exec, userdata, &why);

                dprintf(t->log, "fatal error: %s\n", error_text(why, r));
                _exit(EXIT_FAILURE);
        }
        return 0;
}

/* etcd sends no other message than READY=1. */
int throwaway_wait(Throwaway *t, uint64_t timeout, int cancel_fd) {
        for (uint64_t start = now_boot(); t->pid > 0;) {
                struct pollfd fds[] = { { .fd = cancel_fd, .events = POLLIN }, { .fd = t->notify, .events = POLLIN } };

                if (poll(fds, ELEMENTSOF(fds), PAUSE_MSEC) > 0 && fds[0].revents)
                        return -ECANCELED;
                if (recv(t->notify, &(char){ 0 }, 1, MSG_DONTWAIT) >= 0)
                        return 0;
                if (waitpid(t->pid, &t->status, WNOHANG) == t->pid)
                        t->pid = 0;
                else if (now_boot() - start >= timeout)
                        return -ETIME;
        }
        return -ECHILD;
}

char **throwaway_read_log(const Throwaway *t) {
        _cleanup_free_ char *text = xcalloc(1, LOG_SIZE_MAX + 1);
        char **lines = NULL, *saved = NULL;

        if (pread(t->log, text, LOG_SIZE_MAX, 0) < 0)
                return NULL;

        for (char *line = strtok_r(text, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved))
                strv_append(&lines, line);
        return lines;
}

int throwaway_read_data(EtcdClient *c, const char *endpoint, bool every_key, uint64_t timeout, int64_t *ret_revision,
                        EtcdAlarms *ret_alarms, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        EtcdHash hash;
        int r;

        r = etcd_status(c, endpoint, timeout, &status, reterr);
        if (r < 0)
                return r;

        r = etcd_alarms(c, endpoint, timeout, ret_alarms, reterr);
        if (r < 0)
                return r;

        *ret_revision = status.revision;
        return every_key ? etcd_hash_kv(c, endpoint, 0, timeout, &hash, reterr) : 0;
}
