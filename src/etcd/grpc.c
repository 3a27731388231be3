/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "grpc.h"

#include <inttypes.h>
#include <strings.h>

#include "basic/string-util.h"
#include "grpc-transport.h"

#define CONTENT_TYPE "application/grpc"
#define TIMEOUT_MSEC_MAX 99999999U /* the header takes eight digits */

const char *grpc_method_name(const char *method) {
        return basename(method);
}

static void free_headers(struct curl_slist *list) {
        for (struct curl_slist *i = list; i; i = i->next)
                explicit_bzero(i->data, strlen(i->data)); /* one of them is the token */
        curl_slist_free_all(list);
}
DEFINE_CLEANUP(struct curl_slist *, free_headers)

static void add_header(struct curl_slist **list, const char *header) {
        *list = check_alloc(curl_slist_append(*list, header));
}

static void add_token(struct curl_slist **list, const char *token) {
        char *header = format("authorization: %s", token);

        add_header(list, header);
        free_secret(header);
}

static void add_timeout(struct curl_slist **list, uint64_t deadline) {
        uint64_t now = now_boot(), msec = deadline > now ? (deadline - now) / USEC_PER_MSEC + 1 : 1;
        char header[64];

        if (msec > TIMEOUT_MSEC_MAX)
                return;
        snprintf(header, sizeof(header), "grpc-timeout: %" PRIu64 "m", msec);
        add_header(list, header);
}

static struct curl_slist *call_headers(const GrpcCall *call) {
        static const char *const fixed[] = { ("content-type: " CONTENT_TYPE), "te: trailers", "expect:", "accept:" };
        struct curl_slist *list = NULL;

        for (size_t i = 0; i < ELEMENTSOF(fixed); i++)
                add_header(&list, fixed[i]);
        /* A stream may rightly take longer than any one of its messages. */
        if (call->idle == 0)
                add_timeout(&list, call->deadline);
        if (call->needs_leader)
                add_header(&list, "hasleader: true");
        if (call->token)
                add_token(&list, call->token);

        return list;
}

/* What a call has seen of its answer. */
typedef struct Answer {
        const GrpcCall *call;
        Transfer *transfer;
        GrpcFrames frames;
        bool is_grpc;
        int status; /* negative: not come yet */
        char message[GRPC_MESSAGE_MAX];
} Answer;

static int on_message(const uint8_t *data, size_t size, void *userdata) {
        Answer *a = userdata;
        int r;

        if (a->call->idle == 0 && a->frames.messages > 1) {
                a->frames.why = "more than one message";
                return -EPROTO;
        }
        r = a->call->on_message(data, size, a->call->userdata);
        if (a->call->idle > 0)
                a->transfer->deadline = deadline_after(a->call->idle);
        return r;
}

static int on_data(const void *data, size_t size, void *userdata) {
        Answer *a = userdata;

        /* The body of an answer that is not gRPC is ignored; its status is reported at the end. */
        return a->is_grpc ? grpc_frames_feed(&a->frames, data, size) : 0;
}

static int parse_status(const char *value, size_t length) {
        int status = 0;

        if (length == 0 || length > 4)
                return -EPROTO;
        for (size_t i = 0; i < length; i++) {
                if (value[i] < '0' || value[i] > '9')
                        return -EPROTO;
                status = status * 10 + (value[i] - '0');
        }
        return status;
}

static bool name_is(const char *name, size_t length, const char *want) {
        return length == strlen(want) && strncasecmp(name, want, length) == 0;
}

static int on_header(const char *name, size_t name_length, const char *value, size_t length, void *userdata) {
        Answer *a = userdata;

        if (name_is(name, name_length, "content-type"))
                a->is_grpc =
                        length >= strlen(CONTENT_TYPE) && strncasecmp(value, CONTENT_TYPE, strlen(CONTENT_TYPE)) == 0;
        else if (name_is(name, name_length, "grpc-message"))
                grpc_text_clean(value, length, /* percent= */ true, a->message, sizeof(a->message));
        else if (name_is(name, name_length, "grpc-status")) {
                int status = parse_status(value, length);

                if (status < 0 || (a->status >= 0 && a->status != status)) {
                        a->frames.why = "a malformed status";
                        return -EPROTO;
                }
                a->status = status;
        }
        return 0;
}

/* What is wrong with an answer whose transfer succeeded: a text, or NULL. */
static const char *check_answer(const GrpcCall *call, Answer *a, char *buffer, size_t size) {
        if (a->transfer->http_status != 200) {
                snprintf(buffer, size, "HTTP status %ld, which is not gRPC", a->transfer->http_status);
                return buffer;
        }
        if (!a->is_grpc)
                return "something that is not gRPC";
        if (a->status == GRPC_OK && grpc_frames_end(&a->frames) < 0)
                return a->frames.why;
        if (a->status == GRPC_OK && call->idle == 0 && a->frames.messages != 1)
                return "success, but no message";
        return NULL;
}

/* In TLS 1.3 a server that refuses our certificate closes after the handshake, and the alert with the reason is lost
 * when the reset overtakes it. In TLS 1.2 the verdict is part of the handshake. So a request that was reset without an
 * answer is retried in TLS 1.2, unless it must not be sent twice.
 *
 * Either side may also refuse TLS 1.2 itself, as OpenSSL in FIPS mode does without the extended master secret. So a
 * refusal counts only if it is the server's alert, and if the usual connection is reset again. */
static int transfer_and_retry(GrpcChannel *ch, const GrpcCall *call, Transfer *t, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = grpc_channel_transfer(ch, t, reterr);
        if (r != -ECONNRESET || t->answered || call->fresh)
                return r;

        grpc_clear_error(reterr);
        t->tls12 = true;
        r = grpc_channel_transfer(ch, t, &why);
        if (r >= 0)
                return r;
        if (r != -EKEYREJECTED)
                return fail_with(reterr, r, why);

        t->tls12 = false;
        r = grpc_channel_transfer(ch, t, reterr);
        if (r == -ECONNRESET && why && strstr(why->text, " alert ") && !strstr(why->text, "protocol version"))
                return fail_with(reterr, -EKEYREJECTED, why);
        return r;
}

static int exchange(GrpcChannel *ch, const GrpcCall *call, Answer *a, Error **reterr) {
        _cleanup_(free_headersp) struct curl_slist *headers = call_headers(call);
        Transfer transfer = {
                .what = grpc_method_name(call->method),
                .path = call->method,
                .headers = headers,
                .body = call->frame,
                .body_size = call->frame_size,
                .deadline = call->deadline,
                .cancel_fd = call->cancel_fd,
                .stream = call->idle > 0,
                .on_header = on_header,
                .on_data = on_data,
                .userdata = a,
        };
        char buffer[64];
        const char *why;
        int r;

        a->transfer = &transfer;

        if (call->fresh)
                grpc_channel_disconnect(ch);
        r = transfer_and_retry(ch, call, &transfer, reterr);
        if (r == -EPROTO && a->frames.why)
                return fail(reterr, r, "%s at %s: the answer has %s", transfer.what, grpc_channel_endpoint(ch),
                            a->frames.why);
        if (r < 0)
                return r;

        /* What failed has no message. A stream may have failed after some: a snapshot ends with its own checksum. */
        if (CURL_LOSES_STATUS && a->status < 0 && a->frames.messages > 0 && grpc_frames_end(&a->frames) >= 0)
                a->status = GRPC_OK;
        /* An old libcurl takes a closed connection for the end of the answer. The request may have been carried out. */
        if (a->status < 0 && a->is_grpc)
                return fail(reterr, -ECONNRESET, "%s at %s: the answer ended with no status", transfer.what,
                            grpc_channel_endpoint(ch));

        why = check_answer(call, a, buffer, sizeof(buffer));
        if (why)
                return fail(reterr, -EPROTO, "%s at %s: answered with %s", transfer.what, grpc_channel_endpoint(ch),
                            why);
        return 0;
}

int grpc_call(GrpcChannel *ch, const GrpcCall *call, GrpcStatus *ret, Error **reterr) {
        Answer a = { .call = call, .status = -1 };
        int r;

        a.frames = (GrpcFrames){ .max = GRPC_MESSAGE_SIZE_MAX, .on_message = on_message, .userdata = &a };
        r = exchange(ch, call, &a, reterr);
        ret->messages = a.frames.messages;
        if (r >= 0) {
                ret->code = (unsigned) a.status;
                memcpy(ret->message, a.message, sizeof(ret->message));
        }
        grpc_frames_done(&a.frames);
        return r;
}

typedef struct Text {
        char *data;
        size_t size;
} Text;

static int on_text(const void *data, size_t size, void *userdata) {
        Text *t = userdata;

        if (size > GRPC_MESSAGE_SIZE_MAX - t->size)
                return -EPROTO;
        t->data = xrealloc(t->data, t->size + size + 1);
        memcpy(t->data + t->size, data, size);
        t->size += size;
        t->data[t->size] = '\0';
        return 0;
}

int grpc_get(GrpcChannel *ch, const char *path, uint64_t deadline, int cancel_fd, char **ret, Error **reterr) {
        Text text = {};
        Transfer transfer = {
                .what = path,
                .path = path,
                .deadline = deadline,
                .cancel_fd = cancel_fd,
                .on_data = on_text,
                .userdata = &text,
        };
        int r = grpc_channel_transfer(ch, &transfer, reterr);

        if (r >= 0 && transfer.http_status != 200)
                r = fail(reterr, transfer.http_status == 404 ? -ENODATA : -EPROTO,
                         "%s at %s: answered with HTTP status %ld", path, grpc_channel_endpoint(ch),
                         transfer.http_status);
        if (r < 0) {
                free(text.data);
                return r;
        }
        *ret = text.data ?: xstrdup("");
        return 0;
}
