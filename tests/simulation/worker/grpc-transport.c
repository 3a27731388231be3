/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Replaces src/etcd/grpc-transport.c, the part of the etcd client that uses libcurl. */

#include "etcd/grpc-transport.h"

#include <errno.h>
#include <string.h>

#include "basic/digest.h"
#include "basic/error.h"
#include "basic/json-util.h"
#include "model.h"

struct GrpcChannel {
        char endpoint[256];
};

uint64_t deadline_after(uint64_t usec) {
        return model_now() + usec;
}

int grpc_channel_new(const char *endpoint, const GrpcTls *tls, GrpcChannel **ret) {
        GrpcChannel *ch = malloc(sizeof(GrpcChannel));

        REQUIRE(ch);
        (void) snprintf(ch->endpoint, sizeof(ch->endpoint), "%s", endpoint);
        *ret = ch;
        return 0;
}

GrpcChannel *grpc_channel_free(GrpcChannel *ch) {
        free(ch);
        return NULL;
}

const char *grpc_channel_endpoint(const GrpcChannel *ch) {
        return ch->endpoint;
}

/* The model has no connections to etcd, and no TLS handshakes with the worker. */
void grpc_channel_disconnect(GrpcChannel *ch) {
}

int64_t grpc_channel_certificate_expires(const GrpcChannel *ch) {
        return 0;
}

static const char *find_header(const Transfer *t, const char *name) {
        for (const struct curl_slist *header = t->headers; header; header = header->next)
                if (strncmp(header->data, name, strlen(name)) == 0)
                        return header->data + strlen(name);
        return "";
}

static void deliver_header(Transfer *t, const char *name, const char *value) {
        if (t->on_header)
                REQUIRE(t->on_header(name, strlen(name), value, strlen(value), t->userdata) >= 0);
}

static int deliver(Transfer *t, const json_t *reply) {
        const char *answer = json_get_string(reply, "answer");
        _cleanup_free_ void *body = NULL;
        size_t size;

        t->answered = true;
        t->http_status = 200;
        deliver_header(t, "content-type", "application/grpc");
        deliver_header(t, "grpc-status", json_get_string(reply, "error") ?: "0");
        deliver_header(t, "grpc-message", json_get_string(reply, "text") ?: "");
        if (!answer)
                return 0;

        REQUIRE(base64_decode(answer, &body, &size) >= 0);
        return t->on_data(body, size, t->userdata);
}

int grpc_channel_transfer(GrpcChannel *ch, Transfer *t, Error **reterr) {
        _cleanup_free_ char *body = base64_encode(t->body ?: (const uint8_t *) "", t->body_size);
        _cleanup_json_ json_t *reply = NULL;
        int error;

        if (!is_canceled(t->cancel_fd))
                reply = model_ask(json_pack("{ss ss ss ss ss ss sI}", "service", "etcd", "target", ch->endpoint,
                                            "method", grpc_method_name(t->path), "request", body, "token",
                                            find_header(t, "authorization: "), "needs_leader",
                                            find_header(t, "hasleader: "), "deadline", (json_int_t) t->deadline));

        error = is_canceled(t->cancel_fd) ? ECANCELED : (int) json_get_integer(reply, "errno", 0);
        if (error == ETIMEDOUT && t->deadline > model_now())
                model_advance(t->deadline - model_now());
        if (error != 0)
                return fail(reterr, -error, "%s at %s: %s", t->what, ch->endpoint, strerror(error));

        return deliver(t, reply);
}
