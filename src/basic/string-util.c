/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "string-util.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <inttypes.h>
#include <netdb.h>
#include <pwd.h>
#include <stdarg.h>
#include <time.h>

void free_secret(char *s) {
        if (s)
                explicit_bzero(s, strlen(s));
        free(s);
}

void strv_free(char **v) {
        STRV_FOREACH (s, v)
                free(*s);
        free(v);
}

size_t strv_length(char *const *v) {
        size_t n = 0;

        STRV_FOREACH (s, v)
                n++;
        return n;
}

bool strv_contains(char *const *v, const char *string) {
        STRV_FOREACH (s, v)
                if (streq(*s, string))
                        return true;
        return false;
}

bool path_is_below(const char *path, const char *root) {
        size_t n = strlen(root);

        return strncmp(path, root, n) == 0 && (path[n] == '/' || path[n] == '\0');
}

bool strv_covers(char *const *roots, const char *path) {
        STRV_FOREACH (root, roots)
                if (path_is_below(path, *root))
                        return true;
        return false;
}

void strv_append(char ***v, const char *string) {
        size_t n = strv_length(*v);

        *v = xreallocarray(*v, n + 2, sizeof(char *));
        (*v)[n] = xstrdup(string);
        (*v)[n + 1] = NULL;
}

void strv_appendf(char ***v, const char *fmt, ...) {
        _cleanup_free_ char *s = NULL;
        va_list ap;

        va_start(ap, fmt);
        s = format_args(fmt, ap);
        va_end(ap);

        strv_append(v, s);
}

void strv_append_once(char ***v, const char *s) {
        if (!strv_contains(*v, s))
                strv_append(v, s);
}

char **strv_copy(char *const *v) {
        size_t n = strv_length(v);
        char **copy = xcalloc(n + 1, sizeof(char *));

        for (size_t i = 0; i < n; i++)
                copy[i] = xstrdup(v[i]);
        return copy;
}

static int by_name(const void *a, const void *b) {
        return strcmp(*(char *const *) a, *(char *const *) b);
}

void strv_sort(char **v) {
        if (v)
                qsort(v, strv_length(v), sizeof(char *), by_name);
}

const char *skip_prefix(const char *text, const char *prefix, const char *separator) {
        size_t n = strlen(prefix ?: "");

        if (n == 0 || strncmp(text, prefix, n) != 0 || strncmp(text + n, separator, strlen(separator)) != 0)
                return text;
        return text + n + strlen(separator);
}

char *strv_join(char *const *v, const char *separator) {
        size_t size = 1;
        char *joined, *p;

        STRV_FOREACH (s, v)
                size += strlen(*s) + strlen(separator);
        p = joined = xmalloc(size);
        *p = '\0';
        STRV_FOREACH (s, v)
                p = stpcpy(stpcpy(p, s == v ? "" : separator), *s);
        return joined;
}

char *format_args(const char *fmt, va_list ap) {
        char *s = NULL;

        if (vasprintf(&s, fmt, ap) < 0)
                out_of_memory();
        return check_alloc(s);
}

char *format(const char *fmt, ...) {
        va_list ap;
        char *s;

        va_start(ap, fmt);
        s = format_args(fmt, ap);
        va_end(ap);
        return s;
}

/* How many bytes the first character has; 0 where it is none in UTF-8 (RFC 3629). */
static size_t character_size(const char *s) {
        const unsigned char *u = (const unsigned char *) s;
        size_t size = u[0] < 0x80                   ? 1
                      : u[0] >= 0xc2 && u[0] < 0xe0 ? 2
                      : u[0] >= 0xe0 && u[0] < 0xf0 ? 3
                      : u[0] >= 0xf0 && u[0] < 0xf5 ? 4
                                                    : 0;

        for (size_t i = 1; i < size; i++)
                if ((u[i] & 0xc0) != 0x80)
                        return 0;
        /* Longer than it need be, half of a pair in UTF-16, or beyond Unicode. */
        if ((u[0] == 0xe0 && u[1] < 0xa0) || (u[0] == 0xed && u[1] > 0x9f) || (u[0] == 0xf0 && u[1] < 0x90) ||
            (u[0] == 0xf4 && u[1] > 0x8f))
                return 0;
        return size;
}

bool text_is_utf8(const char *s) {
        while (*s && character_size(s) > 0)
                s += character_size(s);
        return *s == '\0';
}

char *text_make_valid(char *s) {
        for (char *c = s; c && *c; c += character_size(c))
                if (character_size(c) == 0)
                        *c = '?';
        return s;
}

/* The controls of C1, which a terminal obeys as well, are C2 80 to C2 9F. */
void text_make_printable(char *s) {
        for (size_t size; *s; s += size) {
                size = character_size(s);
                if (size == 0) {
                        *s = '?';
                        size = 1;
                } else if ((unsigned char) *s < ' ' || *s == 0x7f ||
                           (size == 2 && (unsigned char) s[0] == 0xc2 && (unsigned char) s[1] < 0xa0))
                        memset(s, ' ', size);
        }
}

size_t text_width(const char *text) {
        size_t n = 0;

        for (; *text; text++)
                n += ((unsigned char) *text & 0xc0) != 0x80;
        return n;
}

char *text_limit(const char *s, size_t max, bool printable) {
        static const char dots[] = "…";
        size_t n = strnlen(s, max + 1);
        bool cut = n > max;
        char *text;

        if (cut) {
                n = max > strlen(dots) ? max - strlen(dots) : 0;
                while (n > 0 && ((unsigned char) s[n] & 0xc0) == 0x80)
                        n--;
        }
        text = format("%.*s%s", (int) n, s, cut ? dots : "");
        if (printable)
                text_make_printable(text);
        return text;
}

const char *text_short(char ret[static SHORT_SIZE], const char *s) {
        _cleanup_free_ char *text = text_limit(s, SHORT_SIZE - 1, true);

        return strcpy(ret, text);
}

static int address_check_ipv4(const char *s, const struct in_addr *a) {
        uint32_t host = ntohl(a->s_addr);
        char again[ADDRESS_MAX];

        if (!inet_ntop(AF_INET, a, again, sizeof(again)) || !streq(s, again))
                return -EINVAL;
        if (host == INADDR_ANY || host == INADDR_BROADCAST || host >> 24 == 127 || host >> 28 == 14)
                return -EADDRNOTAVAIL;
        return 0;
}

int address_check(const char *s) {
        char again[ADDRESS_MAX];
        struct in6_addr six;
        struct in_addr four;

        if (inet_pton(AF_INET, s, &four) == 1)
                return address_check_ipv4(s, &four);
        if (inet_pton(AF_INET6, s, &six) != 1 || !inet_ntop(AF_INET6, &six, again, sizeof(again)) || !streq(s, again))
                return -EINVAL;
        if (IN6_IS_ADDR_UNSPECIFIED(&six) || IN6_IS_ADDR_LOOPBACK(&six) || IN6_IS_ADDR_MULTICAST(&six) ||
            IN6_IS_ADDR_LINKLOCAL(&six) || IN6_IS_ADDR_V4MAPPED(&six))
                return -EADDRNOTAVAIL;
        return 0;
}

bool host_name_is_loopback(const char *host) {
        return streq(host, "localhost") || streq(host, "::1") || strncmp(host, "127.", 4) == 0;
}

int address_list(char ***ret) {
        _cleanup_strv_ char **list = NULL;
        struct ifaddrs *all;

        if (getifaddrs(&all) < 0)
                return -errno;
        for (struct ifaddrs *i = all; i; i = i->ifa_next) {
                int family = i->ifa_addr ? i->ifa_addr->sa_family : AF_UNSPEC;
                const void *address = family == AF_INET    ? (void *) &((struct sockaddr_in *) i->ifa_addr)->sin_addr
                                      : family == AF_INET6 ? (void *) &((struct sockaddr_in6 *) i->ifa_addr)->sin6_addr
                                                           : NULL;
                char text[ADDRESS_MAX];

                if (address && inet_ntop(family, address, text, sizeof(text)))
                        strv_append(&list, text);
        }
        freeifaddrs(all);
        *ret = TAKE_PTR(list);
        return 0;
}

int address_is_local(const char *s) {
        _cleanup_strv_ char **list = NULL;
        int r = address_list(&list);

        return r < 0 ? r : strv_contains(list, s);
}

int address_seen_by(const char *to, char ret[static ADDRESS_MAX]) {
        const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_DGRAM };
        _cleanup_close_ int fd = -1;
        struct sockaddr_storage own;
        socklen_t size = sizeof(own);
        struct addrinfo *a;
        int r = 0;

        if (getaddrinfo(to, "2380", &hints, &a) != 0)
                return -EINVAL;
        fd = socket(a->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        if (fd < 0 || connect(fd, a->ai_addr, a->ai_addrlen) < 0 ||
            getsockname(fd, (struct sockaddr *) &own, &size) < 0)
                r = -errno;
        freeaddrinfo(a);
        if (r >= 0 && getnameinfo((struct sockaddr *) &own, size, ret, ADDRESS_MAX, NULL, 0, NI_NUMERICHOST) != 0)
                r = -EINVAL;
        return r;
}

char *address_url(const char *address, uint16_t port) {
        bool six = strchr(address, ':');

        return format("https://%s%s%s:%u", six ? "[" : "", address, six ? "]" : "", port);
}

static int port_parse(const char *s, uint16_t *ret) {
        uint32_t port = 0;

        for (const char *p = s; *p; p++) {
                if (*p < '0' || *p > '9')
                        return -EINVAL;
                port = port * 10 + (uint32_t) (*p - '0');
                if (port > UINT16_MAX)
                        return -EINVAL;
        }
        if (port == 0)
                return -EINVAL;
        *ret = (uint16_t) port;
        return 0;
}

int host_from_url(const char *url, char ret_host[static HOST_MAX], uint16_t *ret_port) {
        static const char scheme[] = "https://",
                          name[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
        const char *start = url + strlen(scheme), *end;
        size_t length;
        bool six;

        if (strncmp(url, scheme, strlen(scheme)) != 0)
                return -EINVAL;
        six = *start == '[';
        start += six;
        end = strchr(start, six ? ']' : ':');
        length = end ? (size_t) (end - start) : 0;
        if (length == 0 || length >= HOST_MAX || *start == '-' || (six && end[1] != ':'))
                return -EINVAL;

        memcpy(ret_host, start, length);
        ret_host[length] = '\0';
        if (six ? inet_pton(AF_INET6, ret_host, &(struct in6_addr){}) != 1 : strspn(ret_host, name) != length)
                return -EINVAL;
        return port_parse(end + 1 + six, ret_port);
}

int address_from_url(const char *url, char ret_address[static ADDRESS_MAX], uint16_t *ret_port) {
        char host[HOST_MAX];
        int r;

        r = host_from_url(url, host, ret_port);
        if (r < 0)
                return r;
        if (strlen(host) >= ADDRESS_MAX)
                return -EINVAL;
        strcpy(ret_address, host);
        return address_check(ret_address);
}

int url_from_endpoint(const char *text, char **ret) {
        size_t length = strlen(text) - (*text && text[strlen(text) - 1] == '/');
        _cleanup_free_ char *url = format("%s%.*s", strstr(text, "://") ? "" : "https://", (int) length, text);
        char host[HOST_MAX];
        uint16_t port;

        if (host_from_url(url, host, &port) < 0)
                return -EINVAL;
        *ret = TAKE_PTR(url);
        return 0;
}

char *user_name(uint32_t uid) {
        const struct passwd *entry = getpwuid(uid);

        return entry ? xstrdup(entry->pw_name) : format("user %u", uid);
}

static uint64_t now(clockid_t clock) {
        struct timespec ts;

        (void) clock_gettime(clock, &ts);
        return (uint64_t) ts.tv_sec * USEC_PER_SEC + (uint64_t) ts.tv_nsec / 1000;
}

uint64_t now_boot(void) {
        return now(CLOCK_BOOTTIME);
}

uint64_t now_real(void) {
        return now(CLOCK_REALTIME);
}

void span_to_string(uint64_t usec, char ret[static 32]) {
        uint64_t seconds = usec / USEC_PER_SEC;

        if (seconds >= 3600)
                (void) snprintf(ret, 32, "%" PRIu64 "h %" PRIu64 "min", seconds / 3600, seconds % 3600 / 60);
        else if (seconds >= 60)
                (void) snprintf(ret, 32, "%" PRIu64 "min %" PRIu64 "s", seconds / 60, seconds % 60);
        else if (seconds >= 10)
                (void) snprintf(ret, 32, "%" PRIu64 "s", seconds);
        else if (seconds >= 1)
                (void) snprintf(ret, 32, "%" PRIu64 ".%" PRIu64 "s", seconds, usec % USEC_PER_SEC / 100000);
        else
                (void) snprintf(ret, 32, "%" PRIu64 "ms", usec / USEC_PER_MSEC);
}

char *strv_join_and(char *const *list) {
        char *all = strv_join(list, ", "), *result;
        size_t n = strv_length(list), length;

        if (n < 2)
                return all;

        length = strlen(all) - strlen(list[n - 1]) - strlen(", ");
        result = format("%.*s and %s", (int) length, all, list[n - 1]);
        free(all);
        return result;
}

char *strv_join_first(char *const *list) {
        _cleanup_strv_ char **shown = NULL;
        const size_t n = strv_length(list), shown_max = 10;

        if (n <= shown_max)
                return strv_join_and(list);

        for (size_t i = 0; i < shown_max; i++)
                strv_append(&shown, list[i]);
        strv_appendf(&shown, "%zu more", n - shown_max);
        return strv_join_and(shown);
}
