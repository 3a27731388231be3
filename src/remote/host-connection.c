/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-connection.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>

#include "basic/process.h"
#include "basic/string-util.h"

#define LAST_WORDS_WAIT (500 * USEC_PER_MSEC)
#define SSH_END_WAIT (2 * USEC_PER_SEC)

/* ---- the ssh process ---- */

static uint64_t left_until(uint64_t deadline) {
        uint64_t now = now_boot();

        return deadline > now ? deadline - now : 0;
}

/* Polls for its exit, since pidfd_open() is newer than the oldest kernel we run on. */
static bool wait_for_exit(pid_t pid, uint64_t usec) {
        uint64_t deadline = now_boot() + usec;

        for (;;) {
                pid_t p = waitpid(pid, NULL, WNOHANG);

                if (p == pid || (p < 0 && errno != EINTR))
                        return true;
                if (left_until(deadline) == 0)
                        return false;
                (void) nanosleep(&(struct timespec){ .tv_nsec = 2000000 }, NULL);
        }
}

static void end_ssh(HostConnection *c) {
        if (c->ssh <= 0)
                return;
        (void) kill(c->ssh, SIGTERM);
        if (!wait_for_exit(c->ssh, SSH_END_WAIT)) {
                (void) kill(c->ssh, SIGKILL);
                while (waitpid(c->ssh, NULL, 0) < 0 && errno == EINTR)
                        ;
        }
        c->ssh = 0;
}

HostConnection *host_connection_free(HostConnection *c) {
        if (!c)
                return NULL;
        if (c->bus)
                sd_bus_close(c->bus);
        sd_bus_unref(c->bus);
        end_ssh(c);
        closep(&c->stderr_fd);
        free(c->greeting);
        free(c);
        return NULL;
}

static HostConnection *connection_alloc(void) {
        HostConnection *c = xcalloc(1, sizeof(HostConnection));

        c->stderr_fd = -EBADF;
        return c;
}

/* fd becomes its standard input and output, and stays the caller's. */
static int start_ssh(HostConnection *c, char *const *command, int fd) {
        _cleanup_close_ int words_in = -EBADF, words_out = -EBADF;
        int pair[2];
        int r;

        if (pipe2(pair, O_CLOEXEC) < 0)
                return -errno;
        words_in = pair[0];
        words_out = pair[1];
        /* Ours alone: ssh's end may block, which is how a flood of messages stops itself. */
        if (fcntl(words_in, F_SETFL, O_NONBLOCK) < 0)
                return -errno;

        r = process_spawn(command, fd, fd, words_out, &c->ssh);
        if (r < 0)
                return r;
        c->stderr_fd = TAKE_FD(words_in);
        return 0;
}

/* ---- connecting ---- */

int host_connection_new_local(HostConnection **ret) {
        _cleanup_(host_connection_freep) HostConnection *c = connection_alloc();
        int r;

        c->speaks_dbus = true;
        r = sd_bus_open_system(&c->bus);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(c);
        return 0;
}

int host_connection_new_ssh(char *const *command, HostConnection **ret) {
        _cleanup_(host_connection_freep) HostConnection *c = connection_alloc();
        _cleanup_close_ int ours = -EBADF, theirs = -EBADF;
        int pair[2];
        int r;

        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
                return -errno;
        ours = pair[0];
        theirs = pair[1];

        r = sd_bus_new(&c->bus);
        if (r >= 0)
                r = sd_bus_set_description(c->bus, "host");
        if (r >= 0)
                r = sd_bus_set_fd(c->bus, ours, ours);
        if (r < 0)
                return r;
        TAKE_FD(ours); /* the bus closes it */

        /* The bus writes as it starts. If ssh had ended by then, that would fail, and ssh's reason would be lost. */
        r = sd_bus_set_bus_client(c->bus, true);
        if (r >= 0)
                r = sd_bus_start(c->bus);
        if (r >= 0)
                r = start_ssh(c, command, theirs);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(c);
        return 0;
}

/* ---- ssh's words ---- */

/* Keeps the end of what was said. > 0 while there may be more to come. */
static int read_words(HostConnection *c) {
        for (;;) {
                char chunk[1024];
                ssize_t n = read(c->stderr_fd, chunk, sizeof(chunk));
                size_t size, keep;

                if (n < 0)
                        return errno == EAGAIN ? 1 : errno == EINTR ? 1 : 0;
                if (n == 0)
                        return 0;
                size = (size_t) n;
                keep = c->n_words + size > HOST_LAST_WORDS_MAX ? HOST_LAST_WORDS_MAX - size : c->n_words;
                memmove(c->words, c->words + c->n_words - keep, keep);
                memcpy(c->words + keep, chunk, size);
                c->n_words = keep + size;
        }
}

/* What ssh has printed during a login that succeeded is not the reason of a later failure. */
static void forget_banner(HostConnection *c) {
        if (c->stderr_fd >= 0)
                (void) read_words(c);
        c->n_words = 0;
}

const char *host_connection_last_words(HostConnection *c) {
        uint64_t deadline = now_boot() + LAST_WORDS_WAIT;

        while (c->stderr_fd >= 0 && read_words(c) > 0 && left_until(deadline) > 0) {
                struct pollfd p = { .fd = c->stderr_fd, .events = POLLIN };

                if (poll(&p, 1, (int) (left_until(deadline) / USEC_PER_MSEC) + 1) <= 0)
                        break;
        }

        for (size_t i = 0; i < c->n_words; i++)
                if (c->words[i] == '\0')
                        c->words[i] = ' ';
        c->words[c->n_words] = '\0';
        return c->words;
}

/* ---- the login shell's words ---- */

#define GUID_SIZE 32U

/* Where in the line the server's half of D-Bus' authentication begins: what the shell printed may have had no line end.
 * -1: nowhere. */
static ssize_t find_dbus(const char *line, size_t n) {
        static const char data[] = "DATA\r\n", ok[] = "OK ";
        size_t ok_size = strlen(ok) + GUID_SIZE + 2;

        if (n < 2 || line[n - 2] != '\r')
                return -1;
        if (n >= strlen(data) && memcmp(line + n - strlen(data), data, strlen(data)) == 0)
                return (ssize_t) (n - strlen(data));
        if (n >= ok_size && memcmp(line + n - ok_size, ok, strlen(ok)) == 0)
                return (ssize_t) (n - ok_size);
        return strncmp(line, "REFUSED", strlen("REFUSED")) == 0 || strncmp(line, "ERROR", strlen("ERROR")) == 0 ? 0
                                                                                                                : -1;
}

/* Shells run their startup files before the command, and some print something there: it is discarded, a line at a time,
 * as one that never ends must not keep us. sd-bus sent its half of the authentication when the connection was made, so
 * until the answer comes nobody else need read. 1: D-Bus comes next; 0: not yet. */
static int skip_greeting(HostConnection *c) {
        int fd = sd_bus_get_fd(c->bus);
        char buffer[4096];
        const char *end;
        ssize_t n, begin;
        size_t length;

        if (c->speaks_dbus)
                return 1;
        n = recv(fd, buffer, sizeof(buffer), MSG_PEEK | MSG_DONTWAIT);
        if (n < 0)
                return errno == EAGAIN || errno == EINTR ? 0 : -ECONNRESET;
        if (n == 0)
                return -ECONNRESET;
        end = memchr(buffer, '\n', (size_t) n);
        if (!end && (size_t) n < sizeof(buffer)) {
                /* The rest of the line is still to come, and poll() would not wait for it. */
                (void) nanosleep(&(struct timespec){ .tv_nsec = 10000000 }, NULL);
                return 0;
        }
        length = end ? (size_t) (end - buffer) + 1 : (size_t) n;
        begin = find_dbus(buffer, length);
        if (begin >= 0) {
                c->speaks_dbus = true;
                free(TAKE_PTR(c->greeting));
                length = (size_t) begin;
        } else if (!c->greeting && length > 1) {
                buffer[length - 1] = '\0';
                c->greeting = text_limit(buffer, HOST_GREETING_MAX, /* printable= */ true);
        }
        if (length > 0 && recv(fd, buffer, length, MSG_DONTWAIT) < 0)
                return -ECONNRESET;
        return c->speaks_dbus;
}

/* ---- calls ---- */

static int on_host_answer(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        sd_bus_message **answer = userdata;

        *answer = sd_bus_message_ref(m);
        return 0;
}

static uint64_t bus_deadline(sd_bus *bus, uint64_t deadline) {
        struct timespec now;
        uint64_t until, monotonic;

        if (sd_bus_get_timeout(bus, &until) < 0 || until == UINT64_MAX)
                return deadline;
        clock_gettime(CLOCK_MONOTONIC, &now);
        monotonic = (uint64_t) now.tv_sec * USEC_PER_SEC + (uint64_t) now.tv_nsec / 1000;
        until = now_boot() + (until > monotonic ? until - monotonic : 0);
        return until < deadline ? until : deadline;
}

/* Waits until the bus can go on. */
static int wait_for_bus(HostConnection *c, uint64_t deadline, int cancel_fd) {
        struct pollfd fds[3] = {
                { .fd = sd_bus_get_fd(c->bus), .events = (short) sd_bus_get_events(c->bus) },
                { .fd = cancel_fd, .events = POLLIN },
                { .fd = c->stderr_fd, .events = POLLIN },
        };
        struct timespec timeout;
        uint64_t left;

        if (fds[0].fd < 0 || fds[0].events < 0)
                return -ECONNRESET;
        /* sd-bus has a deadline of its own for the login, on which nobody acts as long as a greeting is read. */
        left = left_until(c->speaks_dbus ? bus_deadline(c->bus, deadline) : deadline);
        timeout = (struct timespec){ .tv_sec = (time_t) (left / USEC_PER_SEC),
                                     .tv_nsec = (long) (left % USEC_PER_SEC) * 1000 };
        if (ppoll(fds, ELEMENTSOF(fds), &timeout, NULL) < 0)
                return errno == EINTR ? 0 : -errno;
        if (fds[1].revents)
                return -ECANCELED;
        /* At its end it would be readable for ever. */
        if (fds[2].revents && read_words(c) == 0) {
                closep(&c->stderr_fd);
                c->stderr_fd = -EBADF;
        }
        return 0;
}

static int wait_for_answer(HostConnection *c, sd_bus_message **answer, uint64_t deadline, int cancel_fd) {
        for (;;) {
                int r = skip_greeting(c);

                if (r < 0)
                        return r;
                if (r > 0)
                        r = sd_bus_process(c->bus, NULL);
                if (!c->was_ready && sd_bus_is_ready(c->bus) > 0) {
                        c->was_ready = true;
                        forget_banner(c);
                }
                if (*answer)
                        return 0;
                if (r < 0)
                        return -ECONNRESET;
                if (sd_bus_is_open(c->bus) <= 0)
                        return -ECONNRESET;
                if (r > 0)
                        continue;
                if (left_until(deadline) == 0)
                        return -ETIMEDOUT;
                r = wait_for_bus(c, deadline, cancel_fd);
                if (r < 0)
                        return r;
        }
}

int host_connection_call(HostConnection *c, sd_bus_message *m, uint64_t deadline, int cancel_fd, sd_bus_message **ret) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *answer = NULL;
        _cleanup_(sd_bus_slot_unrefp) sd_bus_slot *slot = NULL;
        int r;

        r = sd_bus_call_async(c->bus, &slot, m, on_host_answer, &answer, UINT64_MAX);
        if (r < 0)
                return r == -ENOTCONN || r == -EPIPE ? -ECONNRESET : r;
        r = wait_for_answer(c, &answer, deadline, cancel_fd);
        if (r < 0)
                return r;
        /* sd-bus itself answers for a connection that is closing. */
        if (sd_bus_message_is_method_error(answer, NULL) && sd_bus_is_open(c->bus) <= 0)
                return -ECONNRESET;
        *ret = TAKE_PTR(answer);
        return 0;
}
