/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "port-test.h"

#include <assert.h>

#include "basic/string-util.h"

#define LINE_START "port-test"
#define STATUS_TIMED_OUT 124 /* of timeout(1) */

/* Deephaven's own scripts need bash, so its /dev/tcp is available on every server. The function prints one line with
 * the index of the target, the exit status and the error message. The script contains none of the characters that csh
 * or fish interpret inside single quotes. */
#define DEFINE_TEST                                                                                                    \
        "set -f; t() { m=$(LC_ALL=C timeout %u bash --norc -c \"exec 3<>/dev/tcp/$2/$3\" 2>&1); "                      \
        "echo " LINE_START " $1 $? $m; }; echo; "

typedef enum PortState {
        PORT_UNKNOWN,
        PORT_OPEN,
        PORT_REFUSED, /* nothing listens there, or a firewall pretends so */
        PORT_BLOCKED,
} PortState;

char *port_test_command(const PortTarget *targets, size_t n) {
        _cleanup_strv_ char **calls = NULL;
        _cleanup_free_ char *joined = NULL;

        for (size_t i = 0; i < n; i++) {
                assert(address_check(targets[i].address) >= 0);

                strv_appendf(&calls, "t %zu %s %u & ", i, targets[i].address, targets[i].port);
        }

        joined = strv_join(calls, "");

        return format("sh -c '" DEFINE_TEST "%swait'", PORT_TEST_SECONDS, joined);
}

static bool line_contains(const char *line, const char *text) {
        return memmem(line, strcspn(line, "\n"), text, strlen(text));
}

/* bash reports the errno of connect() only as text. */
static PortState classify_error(const char *message) {
        static const char *const blocked[] = {
                "connect: No route to host",        "connect: Network is unreachable", "connect: Connection timed out",
                "connect: Operation not permitted", "connect: Permission denied",
        };

        if (line_contains(message, "connect: Connection refused"))
                return PORT_REFUSED;

        for (size_t i = 0; i < ELEMENTSOF(blocked); i++)
                if (line_contains(message, blocked[i]))
                        return PORT_BLOCKED;
        return PORT_UNKNOWN;
}

static PortState find_state(const char *output, size_t index) {
        char start[sizeof("\n" LINE_START "  ") + 20], *message;
        const char *status;
        long code;

        (void) snprintf(start, sizeof(start), "\n" LINE_START " %zu ", index);
        status = strstr(output, start);
        if (!status)
                return PORT_UNKNOWN;

        status += strlen(start);
        if (*status < '0' || *status > '9')
                return PORT_UNKNOWN;

        code = strtol(status, &message, 10);
        if (code == 0)
                return PORT_OPEN;
        if (code == STATUS_TIMED_OUT)
                return PORT_BLOCKED;
        return classify_error(message);
}

static void append_endpoint(char ***list, const PortTarget *target) {
        bool ipv6 = strchr(target->address, ':');

        strv_appendf(list, ipv6 ? "[%s]:%u" : "%s:%u", target->address, target->port);
}

void port_test_judge(const PortTarget *targets, size_t n, const char *output, Pool **pool, ClientServer *server) {
        _cleanup_strv_ char **unreachable = NULL;
        bool reaches_member = false, incomplete = false;

        for (size_t i = 0; i < n; i++) {
                PortState state = find_state(output, i);

                if (state == PORT_UNKNOWN)
                        incomplete = true;
                if (state == PORT_OPEN && targets[i].serving)
                        reaches_member = true;

                /* A new node refuses connections until etcd runs on it, so that result proves nothing. */
                if (state == PORT_BLOCKED || (state == PORT_REFUSED && targets[i].serving))
                        append_endpoint(&unreachable, targets + i);
        }

        /* A server that reaches no member at all does not use etcd directly, or has a problem that is not about the
         * addition. */
        if (reaches_member && unreachable) {
                strv_sort(unreachable);
                server->unreachable = pool_take_strv(pool, TAKE_PTR(unreachable));
                return;
        }

        if (incomplete)
                server->not_checked = "the connection test, which needs bash and timeout, gave no usable result";
        else if (!reaches_member)
                server->not_checked = "not even an existing member is reachable from there";
}
