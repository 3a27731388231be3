/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tcp-sockets.h"

#include <arpa/inet.h>
#include <assert.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <strings.h>

#include "basic/string-util.h"

#define ANSWER_SIZE 32768U /* the kernel sends no larger part of a list */
#define URL_SIZE 256U

/* ---- addresses ---- */

socklen_t tcp_make_sockaddr(const char *address, uint16_t port, struct sockaddr_storage *ret) {
        struct sockaddr_in6 *six = (struct sockaddr_in6 *) ret;
        struct sockaddr_in *four = (struct sockaddr_in *) ret;

        *ret = (struct sockaddr_storage){};
        if (inet_pton(AF_INET, address, &four->sin_addr) == 1) {
                four->sin_family = AF_INET;
                four->sin_port = htons(port);
                return sizeof(*four);
        }
        if (inet_pton(AF_INET6, address, &six->sin6_addr) == 1) {
                six->sin6_family = AF_INET6;
                six->sin6_port = htons(port);
                return sizeof(*six);
        }
        return 0;
}

static bool has_address(const TcpSocket *s, const void *address) {
        size_t size = s->idiag_family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr);

        return memcmp(s->id.idiag_src, address, size) == 0;
}

static bool has_address_text(const TcpSocket *s, const char *text) {
        struct in6_addr address = {};

        return inet_pton(s->idiag_family, text, &address) == 1 && has_address(s, &address);
}

/* etcd takes no name but localhost. For either wildcard it opens one socket, of IPv6 where the host has that. */
static bool has_host(const TcpSocket *s, const char *host) {
        if (streq(host, "localhost"))
                return has_address_text(s, "127.0.0.1") || has_address_text(s, "::1");
        if (streq(host, "0.0.0.0") || streq(host, "::"))
                return has_address(s, &in6addr_any);
        return has_address_text(s, host);
}

static bool has_url(const TcpSocket *s, char *url) {
        char *host = strstr(url, "://"), *port;

        if (!host || strncasecmp(url, "http", strlen("http")) != 0)
                return false;

        host += strlen("://");
        port = strrchr(host, ':');
        if (!port || strtoul(port + 1, NULL, 10) != ntohs(s->id.idiag_sport))
                return false;

        *port = '\0';
        host += *host == '[';
        host[strcspn(host, "]")] = '\0';
        return has_host(s, host);
}

bool tcp_listener_has_url(const TcpSocket *listener, const char *urls) {
        static const char separators[] = ", \t\r\n";

        assert(listener);
        assert(urls);

        while (*urls) {
                size_t length = strcspn(urls, separators);
                char url[URL_SIZE] = {};

                if (length < sizeof(url) && has_url(listener, memcpy(url, urls, length)))
                        return true;

                urls += length;
                urls += strspn(urls, separators);
        }
        return false;
}

bool tcp_listener_covers(const TcpSocket *listener, const TcpSocket *s) {
        return listener->idiag_family == s->idiag_family && listener->id.idiag_sport == s->id.idiag_sport &&
               (has_address(listener, &in6addr_any) || has_address(listener, s->id.idiag_src));
}

bool tcp_same_socket(const TcpSocket *a, const TcpSocket *b) {
        return memcmp(a->id.idiag_cookie, b->id.idiag_cookie, sizeof(a->id.idiag_cookie)) == 0;
}

/* ---- the kernel ---- */

void tcp_sockets_done(TcpSockets *list) {
        free(list->items);
        *list = (TcpSockets){};
}

/* Returns 1 if more messages follow. */
static int read_diag_message(const struct nlmsghdr *m, TcpSockets *list) {
        int error = 0;

        /* Both messages begin with 0 or a negative errno. */
        if (m->nlmsg_type == NLMSG_DONE || m->nlmsg_type == NLMSG_ERROR) {
                if (m->nlmsg_len >= NLMSG_LENGTH(sizeof(error)))
                        memcpy(&error, NLMSG_DATA(m), sizeof(error));
                return error < 0 ? error : 0;
        }
        if (!list || m->nlmsg_type != SOCK_DIAG_BY_FAMILY || m->nlmsg_len < NLMSG_LENGTH(sizeof(TcpSocket)))
                return -EBADMSG;

        list->items = xreallocarray(list->items, list->n + 1, sizeof(TcpSocket));
        memcpy(list->items + list->n++, NLMSG_DATA(m), sizeof(TcpSocket));
        return 1;
}

/* The kernel queues each part of its answer during the preceding system call, so the socket need never block. A
 * connected netlink socket receives from no other sender. */
static int ask_kernel(uint16_t type, uint16_t flags, const struct inet_diag_req_v2 *body, TcpSockets *list) {
        const struct sockaddr_nl kernel = { .nl_family = AF_NETLINK };
        const struct {
                struct nlmsghdr header;
                struct inet_diag_req_v2 body;
        } request = { { .nlmsg_len = sizeof(request), .nlmsg_type = type, .nlmsg_flags = flags }, *body };
        _cleanup_close_ int fd = -EBADF;

        fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
        if (fd < 0)
                return -errno;
        if (connect(fd, (const struct sockaddr *) &kernel, sizeof(kernel)) < 0)
                return -errno;
        if (send(fd, &request, sizeof(request), 0) < 0)
                return -errno;

        for (;;) {
                struct nlmsghdr answer[ANSWER_SIZE / sizeof(struct nlmsghdr)];
                int64_t size = recv(fd, answer, sizeof(answer), 0);

                if (size < 0)
                        return -errno;

                for (struct nlmsghdr *m = answer; NLMSG_OK(m, size); m = NLMSG_NEXT(m, size)) {
                        int r = read_diag_message(m, list);

                        if (r <= 0)
                                return r;
                }
        }
}

/* The port is in network byte order; 0 is any port. */
static int append_sockets(uint8_t family, uint32_t states, uint16_t port, TcpSockets *list) {
        const struct inet_diag_req_v2 request = {
                .sdiag_family = family, .sdiag_protocol = IPPROTO_TCP, .idiag_states = states, .id.idiag_sport = port
        };

        return ask_kernel(SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, &request, list);
}

int tcp_list_listeners(TcpSockets *ret) {
        int r;

        assert(ret && ret->n == 0);

        r = append_sockets(AF_INET, 1U << TCP_LISTEN, /* port= */ 0, ret);
        if (r < 0)
                return r;

        return append_sockets(AF_INET6, 1U << TCP_LISTEN, /* port= */ 0, ret);
}

int tcp_list_accepted(const TcpSocket *listener, TcpSockets *ret) {
        size_t kept = 0;
        int r;

        assert(listener);
        assert(ret && ret->n == 0);

        r = append_sockets(listener->idiag_family, 1U << TCP_ESTABLISHED | 1U << TCP_CLOSE_WAIT,
                           listener->id.idiag_sport, ret);
        if (r < 0)
                return r;

        FOREACH_SOCKET (s, ret)
                if (s->idiag_inode != 0 && s->idiag_uid == listener->idiag_uid && tcp_listener_covers(listener, s))
                        ret->items[kept++] = *s;
        ret->n = kept;
        return 0;
}

int tcp_destroy(const TcpSocket *s) {
        const struct inet_diag_req_v2 request = { .sdiag_family = s->idiag_family,
                                                  .sdiag_protocol = IPPROTO_TCP,
                                                  .id = s->id };
        int r;

        r = ask_kernel(SOCK_DESTROY, NLM_F_REQUEST | NLM_F_ACK, &request, /* list= */ NULL);
        if (r == -ENOENT || r == -ESTALE)
                return 0;
        if (r < 0)
                return r;

        return 1;
}
