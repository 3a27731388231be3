/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Tries the way from this host to etcd's ports on other hosts, and stands in for etcd on a new node. */

#include <linux/sockios.h>
#include <netdb.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include "basic/certificates.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/tcp-table.h"
#include "basic/threads.h"
#include "deephaven/yaml/config-yaml.h"
#include "etcd/etcd-client.h"
#include "parts.h"
#include "protocol/survey.h"

#define PADDING_SIZE 16000U /* more than a jumbo frame, and less than a TLS record */
#define MEASURE_USEC USEC_PER_SEC
#define MEASURE_SIZE_MAX (16U * 1024U * 1024U)
#define RETRY_MSEC 10
#define CONNECTIONS_MAX (2 * SURVEY_PEERS_MAX)

typedef struct Peer {
        const char *url, *trust;
        bool listener, measure;
        uint64_t rate;
        int ca_fd; /* with `trust`: the member's CAs and those */
        EtcdClient *client;
        int error;
        Error *why;
} Peer;

typedef struct Peers {
        Peer items[SURVEY_PEERS_MAX];
        size_t n;
} Peers;

static void peers_done(Peers *peers) {
        for (size_t i = 0; i < peers->n; i++) {
                etcd_client_free(peers->items[i].client);
                free(peers->items[i].why);
                closep(&peers->items[i].ca_fd);
        }
}

static void select_peers(const SurveyRequest *request, bool tls, Peers *ret) {
        FOREACH_ITEM (entry, request, peers)
                if (entry->tls == tls && ret->n < ELEMENTSOF(ret->items))
                        ret->items[ret->n++] = (Peer){
                                .url = entry->url,
                                .listener = entry->listener,
                                .measure = entry->measure,
                                .trust = entry->trust,
                                .ca_fd = -EBADF,
                        };
}

static void try_peers(Peers *peers, void (*try)(void *peer), SurveyAnswer *answer) {
        answer->peers = pool_calloc(&answer->pool, peers->n, sizeof(PeerResult));

        run_in_parallel(try, peers->items, peers->n, sizeof(Peer));

        for (const Peer *peer = peers->items; peer < peers->items + peers->n; peer++)
                answer->peers[answer->n_peers++] = (PeerResult){
                        .url = peer->url,
                        .error = error_line(answer, peer->error, peer->why),
                        .refused = peer->error == -ECONNREFUSED,
                        .silent = peer->error == -ETIMEDOUT || peer->error == -EHOSTUNREACH ||
                                  peer->error == -ENETUNREACH,
                        .rate = peer->rate,
                };
}

/* ---- as this member ---- */

static void ping(void *item) {
        Peer *peer = item;

        peer->error = etcd_ping_peer(peer->client, peer->url, SURVEY_TRY_USEC, &peer->why);
}

/* Makes a file with what the member trusts now, and with what it would learn to trust. */
static int open_future_trust(Peer *peer, const char *ca_file, char ret_path[static FD_PATH_SIZE], Error **reterr) {
        _cleanup_free_ char *present = NULL, *both = NULL;
        int r;

        r = read_file(ca_file, PEM_SIZE_MAX, /* follow= */ true, &present, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, ca_file, PEM_SIZE_MAX);

        both = format("%s\n%s", present, peer->trust);

        peer->ca_fd = memfd_create("trust", MFD_CLOEXEC);
        if (peer->ca_fd < 0)
                return -errno;

        fd_path(peer->ca_fd, ret_path);
        return write_all(peer->ca_fd, both, strlen(both));
}

int survey_peers_by_tls(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(peers_done) Peers peers = {};
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        select_peers(request, /* tls= */ true, &peers);
        for (size_t i = 0; i < peers.n; i++) {
                /* A member without a peer certificate of its own has auto-tls, with which etcd verifies nobody. */
                EtcdOptions options = {
                        .ca_file = config->peer.trusted_ca_file,
                        .cert_file = config->peer.cert_file,
                        .key_file = config->peer.key_file,
                        .unverified = !config->peer.cert_file,
                        .cancel_fd = -1,
                };
                char future[FD_PATH_SIZE];

                if (peers.items[i].trust && options.ca_file) {
                        r = open_future_trust(peers.items + i, options.ca_file, future, reterr);
                        if (r < 0)
                                return r;
                        options.ca_file = future;
                }

                r = etcd_client_new(&options, &peers.items[i].client, reterr);
                if (r < 0)
                        return r;
        }
        try_peers(&peers, ping, answer);
        return 0;
}

/* ---- without TLS ---- */

DEFINE_CLEANUP(struct addrinfo *, freeaddrinfo)

static int open_socket(const char *address, uint16_t port, struct addrinfo **ret_address) {
        const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
        char service[8];
        int fd;

        (void) snprintf(service, sizeof(service), "%u", port);
        if (getaddrinfo(address, service, &hints, ret_address) != 0)
                return -EINVAL;

        fd = socket((*ret_address)->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        return fd < 0 ? -errno : fd;
}

static int msec_until(uint64_t deadline) {
        uint64_t now = now_boot();

        return now < deadline ? (int) ((deadline - now) / USEC_PER_MSEC) + 1 : 0;
}

static int socket_error(int fd) {
        socklen_t size = sizeof(int);
        int error;

        return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0 ? -errno : -error;
}

/* Returns a connected socket. */
static int connect_to(const char *url, uint64_t deadline) {
        _cleanup_(freeaddrinfop) struct addrinfo *to = NULL;
        _cleanup_close_ int fd = -EBADF;
        char address[ADDRESS_MAX];
        uint16_t port;
        int r;

        r = address_from_url(url, address, &port);
        if (r < 0)
                return r;

        fd = open_socket(address, port, &to);
        if (fd < 0)
                return fd;
        if (connect(fd, to->ai_addr, to->ai_addrlen) < 0 && errno != EINPROGRESS)
                return -errno;

        r = poll(&(struct pollfd){ .fd = fd, .events = POLLOUT }, 1, msec_until(deadline));
        if (r < 0)
                return -errno;
        if (r == 0)
                return -ETIMEDOUT;

        r = socket_error(fd);
        if (r < 0)
                return r;

        return TAKE_FD(fd);
}

/* The padding is the beginning of a longer TLS record, so that etcd reads on instead of resetting the connection. The
 * other host's kernel acknowledges it. */
static int send_padding(int fd, uint64_t deadline, Error **reterr) {
        static const uint8_t padding[PADDING_SIZE] = { 0x16, 0x03, 0x01, 0x40, 0x00 };
        size_t sent = 0;

        for (;;) {
                ssize_t n = send(fd, padding + sent, sizeof(padding) - sent, MSG_NOSIGNAL);
                int unacknowledged;

                if (n < 0 && errno != EAGAIN)
                        return -errno;
                if (n > 0)
                        sent += (size_t) n;

                if (ioctl(fd, SIOCOUTQ, &unacknowledged) < 0)
                        return -errno;
                if (sent == sizeof(padding) && unacknowledged == 0)
                        return 0;
                if (now_boot() >= deadline)
                        return fail(reterr, -EMSGSIZE,
                                    "the connection is established, but full-sized packets do not arrive");

                (void) poll(NULL, 0, 1);
        }
}

/* Returns how many bytes a second the other host acknowledges, or 0. The connection is reset when it is closed, so that
 * what is still queued does not occupy a slow link. */
static uint64_t measure_rate(int fd) {
        static const uint8_t block[PADDING_SIZE];
        uint64_t begun = now_boot(), deadline = begun + MEASURE_USEC, sent = 0;
        int unacknowledged;

        (void) setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){ .l_onoff = 1 }, sizeof(struct linger));
        while (sent < MEASURE_SIZE_MAX && now_boot() < deadline) {
                ssize_t n = send(fd, block, sizeof(block), MSG_NOSIGNAL);

                if (n < 0 && errno != EAGAIN)
                        return 0;
                if (n > 0)
                        sent += (uint64_t) n;
                else
                        (void) poll(&(struct pollfd){ .fd = fd, .events = POLLOUT }, 1, msec_until(deadline));
        }
        if (ioctl(fd, SIOCOUTQ, &unacknowledged) < 0 || (uint64_t) unacknowledged > sent)
                return 0;

        return (sent - (uint64_t) unacknowledged) * USEC_PER_SEC / (now_boot() - begun + 1);
}

static int use_connection(Peer *peer, int fd) {
        int r;

        r = send_padding(fd, now_boot() + SURVEY_TRY_USEC, &peer->why);
        if (r < 0)
                return r;

        if (peer->measure && peer->listener)
                peer->rate = measure_rate(fd);
        return 0;
}

static int try_tcp(Peer *peer) {
        uint64_t deadline = now_boot() + SURVEY_TRY_USEC;

        for (;;) {
                _cleanup_close_ int fd = connect_to(peer->url, now_boot() + SURVEY_TRY_USEC);

                if (fd >= 0)
                        return use_connection(peer, fd);
                if (fd != -ECONNREFUSED)
                        return fd;
                if (!peer->listener || now_boot() >= deadline)
                        return fail(&peer->why, fd, "refused");

                (void) poll(NULL, 0, RETRY_MSEC);
        }
}

static void send_packets(void *item) {
        Peer *peer = item;

        peer->error = try_tcp(peer);
}

int survey_peers_by_tcp(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_(peers_done) Peers peers = {};

        select_peers(request, /* tls= */ false, &peers);
        try_peers(&peers, send_packets, answer);
        return 0;
}

/* ---- the listener ---- */

static int listen_on(const char *address, uint16_t port) {
        _cleanup_(freeaddrinfop) struct addrinfo *own = NULL;
        _cleanup_close_ int fd = open_socket(address, port, &own);

        if (fd < 0)
                return fd;
        if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) < 0 ||
            bind(fd, own->ai_addr, own->ai_addrlen) < 0 || listen(fd, CONNECTIONS_MAX) < 0)
                return -errno;

        return TAKE_FD(fd);
}

typedef struct PortUse {
        uint16_t port;
        bool may_pass;
} PortUse;

/* The listener of another survey ends within seconds, and so does a connection that is being closed. */
static void note_port_use(const TcpEntry *entry, void *userdata) {
        PortUse *use = userdata;

        if (entry->local_port == use->port && entry->state != TCP_ESTABLISHED && entry->state != TCP_CLOSE_WAIT)
                use->may_pass = true;
}

/* Like listen_on(), but reports a port that etcd could not bind either, such as the source port of a connection. */
static int listen_or_report(const char *address, uint16_t port, SurveyAnswer *answer) {
        PortUse use = { .port = port };
        int fd;

        fd = listen_on(address, port);
        if (fd != -EADDRINUSE || tcp_table_walk(note_port_use, &use) < 0 || use.may_pass)
                return fd;

        /* The port may have been released before the table was read. */
        fd = listen_on(address, port);
        if (fd == -EADDRINUSE)
                answer->taken_port = port;
        return fd;
}

/* Returns whether the connection has ended. */
static bool drain(int fd) {
        char buffer[PADDING_SIZE];
        ssize_t n = read(fd, buffer, sizeof(buffer));

        return n == 0 || (n < 0 && errno != EAGAIN);
}

/* Connections that are still open at the end are closed with the process. */
int survey_listen(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        const char *address = request->listen->address;
        _cleanup_close_ int peer = listen_or_report(address, DH_ETCD_PEER_PORT, answer),
                            client = listen_or_report(address, DH_ETCD_CLIENT_PORT, answer);
        struct pollfd fds[2 + CONNECTIONS_MAX] = { { peer, POLLIN }, { client, POLLIN } };
        int expected = request->listen->connections;
        uint64_t deadline = now_boot() + SURVEY_LISTEN_USEC;
        bool listens = peer >= 0 && client >= 0;
        nfds_t n = 2;

        while (listens && expected > 0 && now_boot() < deadline) {
                if (poll(fds, n, msec_until(deadline)) < 0)
                        return -errno;

                for (nfds_t i = 2; i < n; i++)
                        if (fds[i].revents != 0 && drain(fds[i].fd)) {
                                close(TAKE_FD(fds[i].fd));
                                expected--;
                        }
                for (nfds_t i = 0; i < 2; i++) {
                        _cleanup_close_ int fd = accept4(fds[i].fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

                        if (fd >= 0 && n < ELEMENTSOF(fds))
                                fds[n++] = (struct pollfd){ .fd = TAKE_FD(fd), .events = POLLIN };
                }
        }
        answer->listened = listens;
        return 0;
}
