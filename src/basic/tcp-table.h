/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The TCP sockets of this network namespace, from /proc. Unlike sock_diag(7), this works in every sandbox. */

#include <netinet/tcp.h>

#include "string-util.h"

typedef struct TcpEntry {
        char local[ADDRESS_MAX], remote[ADDRESS_MAX]; /* `remote` shows an IPv4-mapped address as IPv4 */
        uint16_t local_port, remote_port;
        unsigned state; /* such as TCP_LISTEN */
        uint64_t inode;
} TcpEntry;

/* Calls `visit` for each socket of IPv4, and then of IPv6. */
int tcp_table_walk(void (*visit)(const TcpEntry *entry, void *userdata), void *userdata);
