/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Replaces src/remote/host-connection.c. The real host-call.c still builds the messages, reconnects and repeats
 * calls. */

#include "remote/host-connection.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "basic/json-util.h"
#include "basic/string-util.h"
#include "model.h"

typedef struct Connection {
        HostConnection base;
        char address[ADDRESS_MAX];
} Connection;

/* sd-bus creates messages only for a bus that this process has started, so a branch needs a bus of its own. No message
 * is ever sent on it. */
static sd_bus *idle_bus(void) {
        static sd_bus *buses[2]; /* of the original worker, and of a branch */
        static size_t n;
        static pid_t owner;
        int pair[2];

        if (owner == getpid())
                return buses[n - 1];

        owner = getpid();
        REQUIRE(n < ELEMENTSOF(buses));
        REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) >= 0);
        REQUIRE(sd_bus_new(&buses[n]) >= 0);
        REQUIRE(sd_bus_set_fd(buses[n], pair[0], pair[0]) >= 0);
        REQUIRE(sd_bus_start(buses[n]) >= 0);
        return buses[n++];
}

__typeof__(sd_bus_message_new_method_call) __real_sd_bus_message_new_method_call;

WRAP(int, sd_bus_message_new_method_call, sd_bus *bus, sd_bus_message **ret, const char *destination, const char *path,
     const char *interface, const char *member) {
        return __real_sd_bus_message_new_method_call(idle_bus(), ret, destination, path, interface, member);
}

static int connect_to(const char *address, HostConnection **ret) {
        Connection *c = calloc(1, sizeof(Connection));

        REQUIRE(c);
        (void) snprintf(c->address, sizeof(c->address), "%s", address);
        *ret = &c->base;
        return 0;
}

int host_connection_new_local(HostConnection **ret) {
        return connect_to("local", ret);
}

/* The command ends with "USER@ADDRESS systemd-stdio-bridge". */
int host_connection_new_ssh(char *const *command, HostConnection **ret) {
        const char *at = strchr(command[strv_length(command) - 2], '@');

        REQUIRE(at);
        return connect_to(at + 1, ret);
}

HostConnection *host_connection_free(HostConnection *c) {
        free(c);
        return NULL;
}

const char *host_connection_last_words(HostConnection *c) {
        return c->words;
}

static sd_bus_message *make_answer(const json_t *reply) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        const sd_bus_error error = { .name = json_get_string(reply, "error"),
                                     .message = json_get_string(reply, "text") };
        sd_bus_message *answer;

        /* The worker's own message may belong to the bus of the process that this one has branched from. */
        REQUIRE(sd_bus_message_new_method_call(idle_bus(), &call, NULL, "/", NULL, "Call") >= 0);
        REQUIRE(sd_bus_message_seal(call, 1, 0) >= 0);

        if (error.name)
                REQUIRE(sd_bus_message_new_method_error(call, &answer, &error) >= 0);
        else {
                REQUIRE(sd_bus_message_new_method_return(call, &answer) >= 0);
                REQUIRE(sd_bus_message_append(answer, "s", json_get_string(reply, "answer")) >= 0);
        }
        REQUIRE(sd_bus_message_seal(answer, 2, 0) >= 0);
        return answer;
}

/* Like the real function, this one sends the request before it notices a cancellation. */
int host_connection_call(HostConnection *c, sd_bus_message *m, uint64_t deadline, int cancel_fd, sd_bus_message **ret) {
        _cleanup_json_ json_t *reply = NULL;
        const char *request;

        REQUIRE(sd_bus_message_seal(m, 1, 0) >= 0);
        REQUIRE(sd_bus_message_read(m, "s", &request) > 0);

        reply = model_ask(json_pack("{ss ss ss ss sI sb}", "service", "host", "target", ((Connection *) c)->address,
                                    "method", sd_bus_message_get_member(m), "request", request, "deadline",
                                    (json_int_t) deadline, "connected", c->was_ready));
        if (!json_object_get(reply, "no_login"))
                c->was_ready = true;
        (void) snprintf(c->words, sizeof(c->words), "%s", json_get_string(reply, "ssh") ?: "");
        if (is_canceled(cancel_fd))
                return -ECANCELED;
        if (json_object_get(reply, "errno"))
                return -(int) json_get_integer(reply, "errno", 0);

        *ret = make_answer(reply);
        return 0;
}
