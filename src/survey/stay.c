/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "stay.h"

#include <assert.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "basic/string-util.h"
#include "basic/unix-socket.h"
#include "protocol/survey.h"

/* systemd's timeout is for the first survey only. Where a later one hangs, as on a dead mount, SIGALRM ends it. */
#define GRACE_SECONDS 5U

static int listener = -EBADF, reading = -EBADF, writing = -EBADF;

static void close_in_child(void) {
        int *const fds[] = { &listener, &reading, &writing };

        for (size_t i = 0; i < ELEMENTSOF(fds); i++)
                if (*fds[i] >= 0)
                        close(TAKE_FD(*fds[i]));
}

int stay_listen(void) {
        const char *dir = getenv("RUNTIME_DIRECTORY");
        _cleanup_free_ char *path = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        assert(listener < 0);

        if (!dir)
                return -ENOENT;

        path = format("%s/" SURVEY_SOCKET, dir);
        if (!path)
                return -ENOMEM;

        fd = unix_socket_listen(path, SOCK_STREAM | SOCK_NONBLOCK);
        if (fd < 0)
                return fd;

        r = pthread_atfork(NULL, NULL, close_in_child);
        if (r != 0)
                return -r;

        listener = TAKE_FD(fd);
        return 0;
}

static FILE *open_stream(int connection, const char *mode) {
        _cleanup_close_ int fd = dup(connection);
        FILE *f = fd >= 0 ? fdopen(fd, mode) : NULL;

        if (f)
                TAKE_FD(fd);
        return f;
}

static int serve_one(StayFunction answer) {
        _cleanup_(fclosep) FILE *in = NULL, *out = NULL;
        _cleanup_close_ int connection = -EBADF;
        int r;

        if (poll(&(struct pollfd){ .fd = listener, .events = POLLIN }, 1, SURVEY_STAY_USEC / USEC_PER_MSEC) <= 0)
                return 0;

        connection = accept(listener, NULL, NULL);
        if (connection < 0)
                return -errno;

        r = unix_socket_set_timeout(connection, SURVEY_TRY_USEC / USEC_PER_SEC);
        if (r < 0)
                return r;

        in = open_stream(connection, "r");
        out = open_stream(connection, "w");
        if (!in || !out)
                return -errno;

        close(TAKE_FD(connection));
        reading = fileno(in);
        writing = fileno(out);
        (void) alarm(SURVEY_USEC / USEC_PER_SEC + GRACE_SECONDS);
        r = answer(in, out);
        (void) alarm(0);
        return r;
}

/* A part that is late ends with the unit, so the process does not stay then. */
static bool has_children(void) {
        return waitpid(-1, NULL, WNOHANG) >= 0;
}

void stay_serve(StayFunction answer) {
        assert(answer);
        assert(listener >= 0);

        while (!has_children() && serve_one(answer) > 0)
                ;
}
