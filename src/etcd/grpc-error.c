/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "grpc-error.h"

#include <ctype.h>
#include <string.h>

#define ANY_CODE (-1)

typedef struct Row {
        int code;         /* ANY_CODE: the text alone decides */
        const char *text; /* contained in the message; NULL: any message */
        GrpcError error;
} Row;

/* The first row that fits wins: texts before codes, longer texts before those they contain. etcd sends some of these
 * with different codes from version to version, so the text alone decides wherever it is specific. */
static const Row rows[] = {
        { ANY_CODE,
          "not supported for learner",
          { -EOPNOTSUPP, "a learner does not serve this call", .learner = true } },
        { ANY_CODE,
          "authentication is not enabled",
          { -EOPNOTSUPP, "authentication is disabled in this cluster", .auth_off = true } },
        { ANY_CODE, "authentication failed", { -EACCES, "the user name or password is wrong" } },
        { ANY_CODE, "invalid auth token", { -EACCES, "the login is no longer valid", .login = true } },
        { ANY_CODE, "user name is empty", { -EACCES, "the request needs a login", .login = true } },
        { ANY_CODE, "revision of auth store is old", { -EACCES, "the login is outdated", .login = true } },
        { ANY_CODE, "user name not found", { -EACCES, "the user does not exist" } },
        { ANY_CODE, "permission denied", { -EACCES, "the user is not permitted to do this" } },

        { ANY_CODE, "which is in sync with leader", { -EAGAIN, "the learner is not in sync with the leader yet" } },
        { ANY_CODE, "can only promote a learner", { -EREMOTEIO, "the member is not a learner" } },
        { ANY_CODE, "too many learner", { -EBUSY, "the cluster already has a learner, and allows only one" } },
        { ANY_CODE, "Peer URLs already exists", { -EEXIST, "a member with this peer URL exists" } },
        { ANY_CODE, "member ID already exist", { -EEXIST, "a member with this ID exists" } },
        { ANY_CODE, "member not found", { -ENOENT, "there is no such member" } },
        { ANY_CODE, "not enough started members", { -EHOSTDOWN, "too few members are started" } },

        { ANY_CODE, "request timed out", { -ETIMEDOUT, "the request timed out in the cluster" } },
        { ANY_CODE, "unhealthy cluster", { -EHOSTDOWN, "a member is down, or was connected less than 5 s ago" } },
        { ANY_CODE, "no leader", { -EHOSTDOWN, "the cluster has no leader", .no_leader = true } },
        { ANY_CODE, "leader changed", { -EHOSTDOWN, "the leader changed during the request" } },
        { ANY_CODE, "server stopped", { -EHOSTDOWN, "the member is stopping" } },
        { ANY_CODE, "raft proposal dropped", { -EHOSTDOWN, "the cluster has no leader" } },
        { ANY_CODE, "too many requests", { -EHOSTDOWN, "the member is overloaded" } },
        { ANY_CODE,
          "not leader",
          { -EREMOTEIO, "only the leader serves this call, and this member is not the leader" } },
        { ANY_CODE, "bad leader transferee", { -EREMOTEIO, "the intended leader is not a voter" } },
        { ANY_CODE,
          "database space exceeded",
          { -EREMOTEIO, "the database is full",
            .hint = "Compact and defragment the database, then disarm the alarm" } },
        { GRPC_UNKNOWN, "context deadline exceeded", { -ETIMEDOUT, "the request timed out" } },

        { GRPC_CANCELLED, NULL, { -ECONNRESET, "the etcd member aborted the request" } },
        { GRPC_DEADLINE_EXCEEDED, NULL, { -ETIMEDOUT, "the request timed out" } },
        { GRPC_PERMISSION_DENIED, NULL, { -EACCES, "the user is not permitted to do this" } },
        { GRPC_UNIMPLEMENTED, NULL, { -EOPNOTSUPP, "this version of etcd does not support the request" } },
        { GRPC_UNAVAILABLE, NULL, { -EHOSTDOWN, "the member cannot serve the request now" } },
        { GRPC_UNAUTHENTICATED, NULL, { -EACCES, "the request needs a login", .login = true } },
};

static const GrpcError other = { -EREMOTEIO, "the request failed" };

const GrpcError *grpc_error_lookup(unsigned code, const char *message) {
        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                if (rows[i].code != ANY_CODE && (unsigned) rows[i].code != code)
                        continue;
                if (!rows[i].text || strstr(message, rows[i].text))
                        return &rows[i].error;
        }
        return &other;
}

void grpc_text_clean(const char *text, size_t length, bool percent, char *ret, size_t size) {
        size_t n = 0;

        for (size_t i = 0; i < length && n + 1 < size; i++) {
                unsigned char c = (unsigned char) text[i];

                if (percent && c == '%' && length - i > 2 && isxdigit((unsigned char) text[i + 1]) &&
                    isxdigit((unsigned char) text[i + 2])) {
                        c = (unsigned char) strtoul((char[]){ text[i + 1], text[i + 2], '\0' }, NULL, 16);
                        i += 2;
                }
                if (c >= 0x80)
                        c = '?';
                if (c >= 0x20 && c != 0x7f)
                        ret[n++] = (char) c;
        }
        ret[n] = '\0';
}
