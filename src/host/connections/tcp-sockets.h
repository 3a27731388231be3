/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The TCP sockets of this network namespace, through sock_diag(7). */

#include <netinet/in.h>
#include <stdbool.h>

#include <linux/inet_diag.h>

#include "basic/cleanup.h"

typedef struct inet_diag_msg TcpSocket;

typedef struct TcpSockets {
        TcpSocket *items;
        size_t n;
} TcpSockets;

#define FOREACH_SOCKET(s, list) for (const TcpSocket *s = (list)->items; s && s < (list)->items + (list)->n; s++)

void tcp_sockets_done(TcpSockets *list);

/* The caller calls tcp_sockets_done() also after a failure. */
int tcp_list_listeners(TcpSockets *ret) _must_check_;

/* Lists the connections that a process holds at the address and port of a listener, and that have the same owner. The
 * listener may have closed. */
int tcp_list_accepted(const TcpSocket *listener, TcpSockets *ret) _must_check_;

/* Resets a connection, which needs CAP_NET_ADMIN. Returns 1, or 0 if no socket has that cookie any more. */
int tcp_destroy(const TcpSocket *s) _must_check_;

/* Returns the size of the socket address, or 0 if `address` is not an IP address. */
socklen_t tcp_make_sockaddr(const char *address, uint16_t port, struct sockaddr_storage *ret);

bool tcp_same_socket(const TcpSocket *a, const TcpSocket *b);

/* Returns whether the listener takes connections at the local address and port of `s`. */
bool tcp_listener_covers(const TcpSocket *listener, const TcpSocket *s);

/* Returns whether etcd would open this listener for one of these URLs, which are separated by commas. */
bool tcp_listener_has_url(const TcpSocket *listener, const char *urls);
