/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "closer.h"

#include <systemd/sd-daemon.h>
#include <time.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "tcp-sockets.h"

#define LISTENERS_MAX 64U
#define INTERVAL_NSEC 5000000

/* Calls that are under way get this time to end. etcd looks for remaining connections at doubling intervals, a little
 * after 255 ms and then after 511 ms, so they are closed just before the first of these. */
#define GRACE (235 * USEC_PER_MSEC)

typedef struct Listener {
        TcpSocket socket;
        uint64_t closed; /* when it was first missing; CLOCK_BOOTTIME */
        bool done;
} Listener;

typedef struct Closer {
        Listener listeners[LISTENERS_MAX];
        size_t n_listeners;
} Closer;

static int fail_to_list(int error, Error **reterr) {
        return fail(reterr, error, "the kernel does not list sockets (sock_diag): %s", strerror(-error));
}

static int find_listeners(Closer *c, unsigned long uid, const char *urls, Error **reterr) {
        _cleanup_(tcp_sockets_done) TcpSockets open = {};
        int r;

        r = tcp_list_listeners(&open);
        if (r < 0)
                return fail_to_list(r, reterr);

        FOREACH_SOCKET (s, &open)
                if (s->idiag_uid == uid && tcp_listener_has_url(s, urls) && c->n_listeners < LISTENERS_MAX)
                        c->listeners[c->n_listeners++].socket = *s;
        if (c->n_listeners == 0)
                return fail(reterr, -ENOENT, "user %lu listens at none of the client URLs of config.yaml", uid);
        return 0;
}

static bool any_socket(const TcpSockets *list, bool (*fits)(const TcpSocket *, const TcpSocket *), const TcpSocket *s) {
        FOREACH_SOCKET (each, list)
                if (fits(each, s))
                        return true;
        return false;
}

/* Returns the number of connections that were closed. A connection with an open listener belongs to another program or
 * to the next etcd. The listeners are read after the connections, so that none of those is missed. */
static int close_accepted(const TcpSocket *listener, Error **reterr) {
        _cleanup_(tcp_sockets_done) TcpSockets accepted = {}, open = {};
        int n = 0, r;

        r = tcp_list_accepted(listener, &accepted);
        if (r < 0)
                return fail_to_list(r, reterr);

        r = tcp_list_listeners(&open);
        if (r < 0)
                return fail_to_list(r, reterr);

        FOREACH_SOCKET (s, &accepted) {
                if (any_socket(&open, tcp_listener_covers, s))
                        continue;

                r = tcp_destroy(s);
                if (r < 0)
                        return fail(reterr, r, "SOCK_DESTROY failed: %s", strerror(-r));
                n += r;
        }
        return n;
}

static int follow_listener(Listener *l, const TcpSockets *open, const EventContext *context, Error **reterr) {
        int r;

        /* The kernel's list is not atomic, so an open listener may be missing from it once. */
        if (any_socket(open, tcp_same_socket, &l->socket)) {
                l->closed = 0;
                return 0;
        }

        l->closed = l->closed ?: now_boot();
        if (l->done || now_boot() < l->closed + GRACE)
                return 0;

        r = close_accepted(&l->socket, reterr);
        if (r < 0)
                return r;

        l->done = r == 0;
        if (r > 0)
                log_event(EVENT_STEP_PROGRESS, LOG_INFO, context,
                          "Closed %d client connection%s of the stopping etcd on port %u", r, r == 1 ? "" : "s",
                          (unsigned) ntohs(l->socket.id.idiag_sport));
        return 0;
}

/* The unit's RuntimeMaxSec= is the deadline. */
static int run_closer(unsigned long uid, const char *urls, const EventContext *context, Error **reterr) {
        Closer c = {};
        int r;

        r = find_listeners(&c, uid, urls, reterr);
        if (r < 0)
                return r;

        (void) sd_notify(/* unset_environment= */ true, "READY=1");
        for (;;) {
                _cleanup_(tcp_sockets_done) TcpSockets open = {};
                bool done = true;

                r = tcp_list_listeners(&open);
                if (r < 0)
                        return fail_to_list(r, reterr);

                for (Listener *l = c.listeners; l < c.listeners + c.n_listeners; l++) {
                        r = follow_listener(l, &open, context, reterr);
                        if (r < 0)
                                return r;
                        done = done && l->done;
                }
                if (done)
                        return 0;

                (void) nanosleep(&(struct timespec){ .tv_nsec = INTERVAL_NSEC }, NULL);
        }
}

int closer_main(const char *uid, const char *urls, const EventContext *context) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!*uid || uid[strspn(uid, "0123456789")]) {
                fprintf(stderr, "dhetcd-host: '%s' is not a numeric user ID\n", SHORT(uid));
                return EXIT_FAILURE;
        }

        r = run_closer(strtoul(uid, NULL, 10), urls, context, &why);
        if (r < 0)
                log_event(EVENT_ETCD_SLOW, LOG_NOTICE, context, CLOSER_FAILED ": %s", error_text(why, r));

        /* A refusal costs only time, so the unit does not fail. */
        (void) sd_notify(/* unset_environment= */ true, "READY=1");
        return EXIT_SUCCESS;
}
