/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "accept-probe.h"

#include <inttypes.h>
#include <poll.h>
#include <unistd.h>

#include "basic/listen-urls.h"
#include "host/command.h"
#include "tcp-sockets.h"

#define URLS_MAX 16U
#define RETRY_MSEC 20
#define UNIT_GRACE (20 * USEC_PER_SEC)

static const char *const state_names[] = {
        [ACCEPT_CLOSED] = "closed",
        [ACCEPT_QUEUED] = "queued",
        [ACCEPT_SERVED] = "served",
};

/* ---- in the unit ---- */

/* Linux connects to loopback if the address is a wildcard. */
static int open_connection(const ListenUrl *url) {
        struct sockaddr_storage to;
        socklen_t size = tcp_make_sockaddr(url->address, url->port, &to);
        _cleanup_close_ int fd = socket(to.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        struct pollfd connected = { .fd = fd, .events = POLLOUT };

        if (fd < 0)
                return -errno;
        if (connect(fd, (struct sockaddr *) &to, size) < 0 && errno != EINPROGRESS)
                return -errno;
        if (poll(&connected, 1, RETRY_MSEC) <= 0 || connected.revents != POLLOUT)
                return -ENOTCONN;
        if (shutdown(fd, SHUT_WR) < 0)
                return -errno;

        return TAKE_FD(fd);
}

/* A server closes the connection or greets it. A queued connection is reset when its listener closes. The sockets stay
 * open until the process exits. */
static AcceptState probe_urls(const char *text, uint64_t deadline) {
        AcceptState state = ACCEPT_CLOSED;
        struct pollfd fds[URLS_MAX];
        ListenUrl urls[URLS_MAX];
        size_t n = 0;

        while (n < URLS_MAX && listen_urls_next(&text, urls + n))
                fds[n++] = (struct pollfd){ .fd = -EBADF, .events = POLLIN };

        do {
                for (size_t i = 0; i < n; i++) {
                        if (fds[i].fd < 0)
                                fds[i].fd = open_connection(urls + i);
                        if (fds[i].fd >= 0)
                                state = ACCEPT_QUEUED;
                }

                (void) poll(fds, n, RETRY_MSEC);
                for (size_t i = 0; i < n; i++)
                        if (fds[i].revents != 0)
                                return read(fds[i].fd, &(char){ 0 }, 1) >= 0 ? ACCEPT_SERVED : ACCEPT_CLOSED;
        } while (now_boot() < deadline);

        return state;
}

int accept_probe_main(const char *urls, const char *timeout_usec) {
        AcceptState state = probe_urls(urls, now_boot() + strtoull(timeout_usec, NULL, 10));

        if (fputs(state_names[state], stdout) == EOF || fflush(stdout) == EOF)
                return EXIT_FAILURE;
        return EXIT_SUCCESS;
}

/* ---- the caller ---- */

int accept_probe_run(sd_bus *bus, const char *urls, uint64_t timeout, const char *binds_to, AcceptState *ret,
                     Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        char usec[32], output[16];
        const Command command = {
                .name = "connect",
                .description = "Checking whether etcd accepts connections",
                .argv = (const char *const[]){ program, "accepts", urls, usec, NULL },
                .timeout = timeout + UNIT_GRACE,
                .network = true,
                .binds_to = binds_to,
        };
        int r;

        (void) snprintf(usec, sizeof(usec), "%" PRIu64, timeout);
        r = command_run(bus, &command, output, sizeof(output), reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "etcd's port cannot be tested");

        for (size_t i = 0; i < ELEMENTSOF(state_names); i++)
                if (streq(output, state_names[i])) {
                        *ret = (AcceptState) i;
                        return 0;
                }
        return fail(reterr, -EPROTO, "the test of etcd's port returned no result");
}
