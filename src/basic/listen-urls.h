/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Parses the values of etcd's listen-*-urls settings. */

#include "string-util.h"

typedef struct ListenUrl {
        char address[ADDRESS_MAX]; /* in canonical form; "localhost" becomes 127.0.0.1 */
        uint16_t port;
        bool tls;
} ListenUrl;

/* Stores the next TCP URL of a comma-separated list, and advances *urls. Skips Unix sockets and invalid entries.
 * Returns false at the end of the list, or if *urls is NULL. */
bool listen_urls_next(const char **urls, ListenUrl *ret);

bool listen_url_is_wildcard(const ListenUrl *url);

/* Returns whether an open listener prevents etcd from listening at the wanted URL. */
bool listen_url_is_taken(const ListenUrl *wanted, const ListenUrl *open);
