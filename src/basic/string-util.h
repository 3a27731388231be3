/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Small helpers over strings, NULL-terminated string vectors, addresses and time. */

#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "alloc.h"

#define ADDRESS_MAX 46U /* INET6_ADDRSTRLEN */
#define HOST_MAX 254U   /* a name, or an address */

static inline bool streq(const char *a, const char *b) {
        return a && b ? strcmp(a, b) == 0 : a == b;
}

static inline bool starts_with(const char *text, const char *prefix) {
        return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Returns the size of the UTF-8 byte order mark with which the text starts, or 0. */
static inline size_t bom_size(const char *text) {
        return starts_with(text, "\xEF\xBB\xBF") ? 3 : 0;
}

/* Returns a copy that the caller frees; NULL for NULL. */
static inline char *copy_or_null(const char *s) {
        return s ? xstrdup(s) : NULL;
}

/* Wipes a password or a key, and frees it. */
void free_secret(char *s);
DEFINE_CLEANUP(char *, free_secret)

static inline const char *yes_no(bool b) {
        return b ? "yes" : "no";
}

/* A string vector: NULL, or an array of owned strings that ends with NULL. */
void strv_free(char **v);
DEFINE_CLEANUP(char **, strv_free)
#define _cleanup_strv_ _cleanup_(strv_freep)

size_t strv_length(char *const *v);
bool strv_contains(char *const *v, const char *s);

/* Whether the path is the root, or lies below it, by the names alone; strv_covers(): any of the roots. */
bool path_is_below(const char *path, const char *root);
bool strv_covers(char *const *roots, const char *path);
void strv_append(char ***v, const char *s);      /* copies s */
void strv_append_once(char ***v, const char *s); /* unless it is there */
void strv_appendf(char ***v, const char *fmt, ...) _printf_(2, 3);
char **strv_copy(char *const *v);
void strv_sort(char **v);
char *strv_join(char *const *v, const char *separator);
char *strv_join_and(char *const *list);   /* "a, b and c" */
char *strv_join_first(char *const *list); /* the same for the first ten, and then "and 3 more" */
#define STRV_FOREACH(s, v) for (char *const *s = (v); s && *s; s++)

/* Returns what follows the prefix and the separator, or the whole text if it lacks them. `prefix` may be NULL. */
const char *skip_prefix(const char *text, const char *prefix, const char *separator);

/* asprintf() that returns the string. */
char *format(const char *fmt, ...) _printf_(1, 2);
char *format_args(const char *fmt, va_list ap) _printf_(1, 0);

bool text_is_utf8(const char *s);

/* Replaces each byte that is not UTF-8 with "?", in place, and returns `s`, which may be NULL. This is only for text
 * that is shown, never for a path or a password that is used. */
char *text_make_valid(char *s);

/* Makes it one line of valid UTF-8, in place, for terminals, JSON and the bus: control characters become spaces, and
 * what is no text "?". */
void text_make_printable(char *s);

size_t text_width(const char *text); /* columns on a terminal, of UTF-8 */

/* At most `max` bytes of a text; one that is longer is cut between two characters of UTF-8, and ends with "…". With
 * `printable`, as text_make_printable() makes it. */
char *text_limit(const char *s, size_t max, bool printable);

/* As much of a caller's or a file's text as a message takes, in one line; there until the block ends. A precision,
 * "%.64s", would cut characters in two: half of one is no text for JSON, nor for the bus, which ends who sends it. */
#define SHORT(s) text_short((char[SHORT_SIZE]){ 0 }, s)
#define SHORT_SIZE 129U
const char *text_short(char ret[static SHORT_SIZE], const char *s);

/* An IPv4 or IPv6 address in its one canonical spelling (RFC 5952): refuses leading zeros, zone ids, spaces and
 * names with -EINVAL; -EADDRNOTAVAIL for 0.0.0.0, ::, loopback and multicast, which can be no host's. */
int address_check(const char *s) _must_check_;
bool host_name_is_loopback(const char *host);

/* List the addresses of this machine's interfaces, loopback included, and check whether an address is among them (> 0
 * if so, 0 if not). */
int address_list(char ***ret) _must_check_;
int address_is_local(const char *s) _must_check_;
/* Which of this host's addresses the host at `to` sees. Sends nothing. */
int address_seen_by(const char *to, char ret[static ADDRESS_MAX]) _must_check_;

/* "https://ADDRESS:PORT" (IPv6 in brackets) <-> its parts. The parser takes nothing else: no path, no user. */
char *address_url(const char *address, uint16_t port);
int address_from_url(const char *url, char ret_address[static ADDRESS_MAX], uint16_t *ret_port) _must_check_;

/* The same of "https://HOST:PORT", where HOST may be a name, and any address, loopback too. */
int host_from_url(const char *url, char ret_host[static HOST_MAX], uint16_t *ret_port) _must_check_;

/* Such a URL out of an endpoint as etcdctl takes it: without "https://" perhaps, and with a "/" at its end. Caller
 * frees. -EINVAL for any other; http too. */
int url_from_endpoint(const char *text, char **ret) _must_check_;

/* "alice"; "user 1001" where this host has no name for the number. Caller frees. */
char *user_name(uint32_t uid);

/* CLOCK_BOOTTIME and CLOCK_REALTIME in microseconds. A deadline is a now_boot() + duration. */
uint64_t now_boot(void);
uint64_t now_real(void);
#define USEC_PER_SEC ((uint64_t) 1000000)
#define USEC_PER_MSEC ((uint64_t) 1000)

/* Formats a duration: "850ms", "12s", "3min 20s". */
void span_to_string(uint64_t usec, char ret[static 32]);
