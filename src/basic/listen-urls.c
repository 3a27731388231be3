/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "listen-urls.h"

#include <arpa/inet.h>

#define SEPARATORS ", \t\r\n"
#define URL_SIZE 128U

static bool set_address(const char *host, ListenUrl *ret) {
        struct in6_addr address;

        if (streq(host, "localhost"))
                host = "127.0.0.1";
        if (inet_pton(AF_INET, host, &address) == 1)
                return inet_ntop(AF_INET, &address, ret->address, sizeof(ret->address));
        if (inet_pton(AF_INET6, host, &address) != 1)
                return false;
        if (IN6_IS_ADDR_V4MAPPED(&address))
                return inet_ntop(AF_INET, address.s6_addr + 12, ret->address, sizeof(ret->address));
        return inet_ntop(AF_INET6, &address, ret->address, sizeof(ret->address));
}

static bool parse_listen_url(const char *text, size_t length, ListenUrl *ret) {
        char url[URL_SIZE + 2], host[HOST_MAX];
        size_t scheme = strcspn(text, ":");

        ret->tls = strncasecmp(text, "https://", strlen("https://")) == 0;
        if (length > URL_SIZE || (!ret->tls && strncasecmp(text, "http://", strlen("http://")) != 0))
                return false;

        (void) snprintf(url, sizeof(url), "https%.*s", (int) (length - scheme), text + scheme);
        return host_from_url(url, host, &ret->port) >= 0 && set_address(host, ret);
}

bool listen_urls_next(const char **urls, ListenUrl *ret) {
        while (*urls && **urls) {
                const char *text = *urls + strspn(*urls, SEPARATORS);
                size_t length = strcspn(text, SEPARATORS);

                *urls = text + length;
                if (parse_listen_url(text, length, ret))
                        return true;
        }
        return false;
}

bool listen_url_is_wildcard(const ListenUrl *url) {
        return streq(url->address, "0.0.0.0") || streq(url->address, "::");
}

/* For either wildcard, etcd opens one socket for both IPv4 and IPv6. */
bool listen_url_is_taken(const ListenUrl *wanted, const ListenUrl *open) {
        if (wanted->port != open->port)
                return false;
        if (listen_url_is_wildcard(wanted) || streq(open->address, "::"))
                return true;
        if (streq(open->address, "0.0.0.0"))
                return !strchr(wanted->address, ':');
        return streq(wanted->address, open->address);
}
