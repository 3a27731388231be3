/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-log.h"

#include "basic/string-util.h"

#define OUT_OF_MEMORY "dh-etcd.service: Failed with result 'oom-kill'" /* of systemd */
#define NO_MEMBER_LIST "cannot fetch cluster info from peer urls"
#define REJECTED "rejected connection"
#define TEXT_SIZE_MAX 300U
#define TIME_SIZE strlen("2000-01-01 00:00:00.000000")

/* A line that was cut short does not parse, so the value is taken from the text. */
static char *string_after(const char *line, const char *key) {
        const char *from = strstr(line, key);
        char *value, *to;

        if (!from)
                return NULL;

        value = to = xstrdup(from);

        for (from += strlen(key); *from && *from != '"'; from++) {
                if (from[0] == '\\' && (from[1] == '"' || from[1] == '\\'))
                        from++;
                *to++ = *from;
        }
        *to = '\0';
        return value;
}

static char *words_of(const char *line) {
        _cleanup_free_ char *message = string_after(line, "\"msg\":\""), *error = string_after(line, "\"error\":\""),
                            *both = NULL;
        const char *bar = strstr(line, " | ");

        if (starts_with(line, OUT_OF_MEMORY))
                return xstrdup("it was killed for lack of memory");
        if (!message)
                return text_limit(bar ? bar + 3 : line, TEXT_SIZE_MAX, /* printable= */ true);

        /* etcd calls every failure of its start a failed discovery. */
        if (error && !streq(message, "discovery failed"))
                both = format("%s: %s", message, error);
        return text_limit(both ?: error ?: message, TEXT_SIZE_MAX, /* printable= */ true);
}

static bool is_complaint(const char *line) {
        static const char *const prefixes[] = {
                "{\"level\":\"fatal\"", "{\"level\":\"panic\"", "panic: ", "fatal error: ", "unexpected fault address",
        };

        for (size_t i = 0; i < ELEMENTSOF(prefixes); i++)
                if (starts_with(line, prefixes[i]))
                        return true;

        if (strstr(line, "\"msg\":\"failed to verify flags\"") || starts_with(line, OUT_OF_MEMORY))
                return true;
        if (strlen(line) < TIME_SIZE)
                return false;
        return starts_with(line + TIME_SIZE, " C | ") ||
               starts_with(line + TIME_SIZE, " E | etcdmain: error verifying");
}

char *etcd_log_failure(char *const *lines) {
        const char *found = NULL;
        bool new_run = true;

        STRV_FOREACH (line, lines) {
                if (strstr(*line, "ready to serve client requests") || strstr(*line, "is starting a new election"))
                        found = NULL;
                else if (strstr(*line, ".service: Main process exited"))
                        new_run = true;
                else if ((new_run || !found) && is_complaint(*line)) {
                        found = *line;
                        new_run = false;
                }
        }

        return found ? words_of(found) : NULL;
}

/* An etcd that exits closes its own connections, and a readiness probe disconnects without a TLS handshake. */
static bool is_noise(const char *line) {
        return strstr(line, "use of closed network connection") || (strstr(line, REJECTED) && strstr(line, "EOF\""));
}

/* etcd also logs a "rejected connection" if the connection breaks, or if the client refuses etcd's certificate. */
static bool is_rejection(const char *line) {
        static const char *const caused_by_client[] = {
                "bad record MAC", "remote error", "connection reset", "broken pipe", "i/o timeout",
        };

        for (size_t i = 0; i < ELEMENTSOF(caused_by_client); i++)
                if (strstr(line, caused_by_client[i]))
                        return false;
        return strstr(line, REJECTED) && !is_noise(line);
}

char *etcd_log_rejection(char *const *lines) {
        const char *found = NULL;

        STRV_FOREACH (line, lines)
                if (is_rejection(*line))
                        found = *line;

        return found ? words_of(found) : NULL;
}

/* Stores the address of "ADDRESS:PORT" or "[ADDRESS]:PORT" in a line about a rejected connection. */
static bool find_source(const char *line, char ret[static ADDRESS_MAX]) {
        _cleanup_free_ char *source = string_after(line, "\"remote-addr\":\""), *url = NULL;
        uint16_t port;

        if (!source)
                source = string_after(line, REJECTED " from \"");
        if (!source)
                return false;

        url = format("https://%s", source);
        return address_from_url(url, ret, &port) >= 0;
}

char *etcd_log_rejection_in(const char *line, char ret_source[static ADDRESS_MAX]) {
        if (!is_rejection(line) || !find_source(line, ret_source))
                return NULL;
        return words_of(line);
}

char *etcd_log_tool_failure(char *const *lines) {
        char *failure = etcd_log_failure(lines);
        const char *found = NULL;

        if (failure)
                return failure;

        STRV_FOREACH (line, lines)
                if (starts_with(*line, "Error: ") || !found || !starts_with(found, "Error: "))
                        found = *line;

        return found ? words_of(found) : NULL;
}

char *etcd_log_error_in(const char *line) {
        /* These mark the errors of etcd 3.4, of the Go runtime and of systemd. */
        static const char *const marks[] = { "C | ",    "E | ",           "W | etcdserver: could not",
                                             "panic: ", "Failed at step", "killed by the OOM killer" };

        if (is_noise(line))
                return NULL;
        if (strstr(line, "\"msg\":\"") && strstr(line, "\"error\":\"") && !strstr(line, "\"level\":\"info\""))
                return words_of(line);

        for (size_t i = 0; i < ELEMENTSOF(marks); i++)
                if (strstr(line, marks[i]))
                        return text_limit(strstr(line, marks[i]), TEXT_SIZE_MAX, /* printable= */ true);
        return NULL;
}

/* The second phrase of each pair is that of etcd 3.4. */
bool etcd_log_has_applied_snapshot(char *const *lines) {
        bool applied = false;

        STRV_FOREACH (line, lines) {
                if (strstr(*line, "\"applying snapshot\"") || strstr(*line, "applying snapshot at index"))
                        applied = false;
                if (strstr(*line, "\"applied snapshot\"") || strstr(*line, "finished applying incoming snapshot"))
                        applied = true;
        }
        return applied;
}

static bool is_unanswered_request(const char *line) {
        static const char *const signs[] = {
                "connection refused", "no route to host", "network is unreachable", "i/o timeout",
                "handshake timeout",  "Timeout exceeded", "deadline exceeded",
        };

        for (size_t i = 0; i < ELEMENTSOF(signs); i++)
                if (strstr(line, "cluster response") && strstr(line, signs[i]))
                        return true;
        return false;
}

bool etcd_log_has_missed_peers(char *const *lines) {
        bool unanswered = false, missed = false;

        STRV_FOREACH (line, lines) {
                /* If etcd 3.4 logs directly to the journal, a line has neither a time nor a level. */
                if (is_complaint(*line) || starts_with(*line, NO_MEMBER_LIST)) {
                        missed = unanswered && strstr(*line, NO_MEMBER_LIST);
                        unanswered = false;
                } else if (is_unanswered_request(*line))
                        unanswered = true;
        }
        return missed;
}

uint64_t etcd_log_local_cluster_id(const char *line) {
        _cleanup_free_ char *id = string_after(line, "\"local-member-cluster-id\":\"");

        return id ? strtoull(id, NULL, 16) : 0;
}

bool etcd_failure_is_damage(const char *failure) {
        static const char *const signs[] = {
                "invalid database",
                "checksum error",
                "version mismatch",
                "file size too small",
                "freepages",
                "freelist",
                "assertion failed",
                "invalid page type",
                "already freed",
                "unexpected fault address",
                "failed to unmarshal",
                "crc mismatch",
                "failed to recover v3 backend",
                "recovering backend from snapshot",
                "snapshot file doesn't exist",
                "wal: file not found",
                "wal: snapshot",
                "wal: max entry size",
                "unexpected EOF",
                "proto: ",
                "raft log corrupted",
                "index out of range",
                "slice bounds out of range",
                "db) of the backend is missing",
                "cannot use none as id",         /* The start of the WAL, which has the member ID, is unreadable. */
                "has already been bootstrapped", /* The WAL is gone. The failed start leaves an empty database. */
        };

        for (size_t i = 0; failure && i < ELEMENTSOF(signs); i++)
                if (strstr(failure, signs[i]))
                        return true;
        return false;
}
