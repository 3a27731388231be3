/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TryConnect: whether anything between this host and others drops what etcd will send. A method has no internet
 * socket, so "dhetcd-host connect" tries in a unit of its own. */

#include "try-connect.h"

#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "host/command.h"
#include "host/connections/tcp-sockets.h"
#include "host/method.h"

#define CONNECT_TIMEOUT (5 * USEC_PER_SEC)
#define UNIT_TIMEOUT (20 * USEC_PER_SEC)
#define URLS_MAX 64U
#define OUTPUT_SIZE_MAX 8192U /* a line for each */

/* ---- in the unit ---- */

/* A socket that connects, left to the end of the process; or -1, and *ret_error says what became of it at once. */
static int begin_connect(const char *url, int *ret_error) {
        struct sockaddr_storage to;
        char address[ADDRESS_MAX];
        uint16_t port;
        socklen_t size = address_from_url(url, address, &port) < 0 ? 0 : tcp_make_sockaddr(address, port, &to);
        int fd = size > 0 ? socket(to.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0) : -1;

        if (size == 0)
                errno = EINVAL;
        *ret_error = fd >= 0 && connect(fd, (struct sockaddr *) &to, size) >= 0 ? 0 : errno;
        return *ret_error == EINPROGRESS ? fd : -1;
}

/* The sockets that have come to an end are -1 afterwards. */
static int wait_for_all(struct pollfd *fds, int *errors, unsigned n) {
        uint64_t deadline = now_boot() + CONNECT_TIMEOUT, now;

        while ((now = now_boot()) < deadline) {
                bool open = false;

                if (poll(fds, n, (int) ((deadline - now) / USEC_PER_MSEC) + 1) < 0 && errno != EINTR)
                        return -errno;
                for (unsigned i = 0; i < n; i++) {
                        socklen_t size = sizeof(int);

                        if (fds[i].fd >= 0 && fds[i].revents != 0) {
                                if (getsockopt(fds[i].fd, SOL_SOCKET, SO_ERROR, errors + i, &size) < 0)
                                        errors[i] = errno;
                                fds[i].fd = -1;
                        }
                        open = open || fds[i].fd >= 0;
                }
                if (!open)
                        break;
        }
        return 0;
}

static const char *word_of(int error) {
        switch (error) {
        case 0:
                return "connected";
        case ECONNREFUSED:
                return "refused";
        case EINPROGRESS:
                return strerror(ETIMEDOUT);
        default:
                return strerror(error);
        }
}

int connect_all(char *const *urls, unsigned n) {
        _cleanup_free_ struct pollfd *fds = xcalloc(n, sizeof(struct pollfd));
        _cleanup_free_ int *errors = xcalloc(n, sizeof(int));
        int r;

        for (unsigned i = 0; i < n; i++)
                fds[i] = (struct pollfd){ .fd = begin_connect(urls[i], errors + i), .events = POLLOUT };
        r = wait_for_all(fds, errors, n);
        for (unsigned i = 0; i < n && r >= 0; i++)
                if (puts(word_of(errors[i])) == EOF)
                        r = -EIO;
        return r < 0 ? r : fflush(stdout) == EOF ? -EIO : 0;
}

/* ---- the method ---- */

int try_connect_run(const Call *c, json_t **ret, Error **reterr) {
        const char *argv[2 + URLS_MAX + 1] = { DHETCD_LIBEXEC_DIR "/dhetcd-host", "connect" };
        const Command command = { "connect", "Checking which hosts are reachable", argv, UNIT_TIMEOUT,
                                  .network = true };
        char *const *urls = c->request.try_connect.urls;
        char text[OUTPUT_SIZE_MAX], address[ADDRESS_MAX], *rest = NULL;
        _cleanup_strv_ char **results = NULL;
        _cleanup_free_ Error *why = NULL;
        uint16_t port;
        int r;

        if (strv_length(urls) > URLS_MAX)
                return fail(reterr, -E2BIG, "more than %u URLs", URLS_MAX);
        for (size_t i = 0; urls && urls[i]; i++) {
                argv[2 + i] = urls[i];
                if (address_from_url(urls[i], address, &port) < 0)
                        return fail(reterr, -EINVAL, "'%s' is not https://ADDRESS:PORT", SHORT(urls[i]));
        }
        r = command_run(c->bus, &command, text, sizeof(text), &why);
        if (r < 0)
                return fail(reterr, r, "connections cannot be tested from this host: %s", CAUSE(why, r));
        for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
                strv_append(&results, line);
        *ret = try_connect_answer_write(&(TryConnectAnswer){ .results = results });
        return *ret ? 0 : -EILSEQ;
}
