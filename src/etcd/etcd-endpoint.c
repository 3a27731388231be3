/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The URLs of a member: which there are, and which of them answers as this member. */

#include "basic/names.h"
#include "etcd-internal.h"

#include <arpa/inet.h>
#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/string-util.h"

#define SERVER_ID "\netcd_server_id{server_id=\""

/* ---- which there are ---- */

static bool is_address(const char *host) {
        return inet_pton(AF_INET, host, &(struct in_addr){}) == 1 ||
               inet_pton(AF_INET6, host, &(struct in6_addr){}) == 1;
}

/* Addresses come first: a name server that does not answer must hold up nobody who needs none. */
static void append_advertised(char ***urls, const EtcdMember *m, bool addresses) {
        STRV_FOREACH (url, m->client_urls) {
                char host[HOST_MAX];
                uint16_t port;

                if (host_from_url(*url, host, &port) >= 0 && is_address(host) == addresses)
                        strv_append_once(urls, *url);
        }
}

static void append_peer_host(char ***urls, const EtcdMember *m) {
        _cleanup_free_ char *url = NULL;
        char host[HOST_MAX];
        uint16_t port;

        if (host_from_url(m->peer_urls[0], host, &port) < 0)
                return;
        url = address_url(host, DH_ETCD_CLIENT_PORT);
        strv_append_once(urls, url);
}

char *etcd_member_endpoint(const EtcdMember *m) {
        _cleanup_strv_ char **urls = NULL;
        _cleanup_free_ char *joined = NULL;

        if (!m->client_urls)
                return NULL;
        append_advertised(&urls, m, /* addresses= */ true);
        append_advertised(&urls, m, /* addresses= */ false);
        append_peer_host(&urls, m);
        if (strv_length(urls) <= 1)
                return xstrdup(urls ? urls[0] : m->client_urls[0]);
        joined = strv_join(urls, ",");
        return format("%s#%" PRIx64, joined, m->id);
}

/* ---- which of them answers ---- */

static int route_parse(const char *endpoint, EtcdRoute *ret) {
        _cleanup_free_ char *urls = xstrndup(endpoint, strcspn(endpoint, "#"));
        const char *id = strchr(endpoint, '#');
        char *saved = NULL;

        ret->endpoint = xstrdup(endpoint);
        ret->id = id ? strtoull(id + 1, NULL, 16) : 0;
        for (char *url = strtok_r(urls, ",", &saved); url; url = strtok_r(NULL, ",", &saved))
                strv_append(&ret->urls, url);
        return ret->urls ? 0 : -EINVAL;
}

static EtcdRoute *route_find(EtcdClient *c, const char *endpoint) {
        for (size_t i = 0; i < c->n_routes; i++)
                if (streq(c->routes[i].endpoint, endpoint))
                        return c->routes + i;
        return NULL;
}

static int on_status(const uint8_t *data, size_t size, void *userdata) {
        _cleanup_message_ Pb__StatusResponse *answer = NULL;
        uint64_t *id = userdata;
        int r = etcd_unpack(&pb__status_response__descriptor, data, size, &answer);

        if (r >= 0 && answer->header)
                *id = answer->header->member_id;
        return r;
}

/* Where listen-client-http-urls is set, the other URLs have no metrics. Newer versions of etcd require a login for
 * their status. Until the client has a valid token, this returns 0 and leaves *ret_id unchanged. */
static int read_id_from_status(EtcdClient *c, const char *url, uint64_t deadline, uint64_t *ret_id, Error **reterr) {
        Pb__StatusRequest request = PB__STATUS_REQUEST__INIT;
        EtcdRequest q = {
                .endpoint = url,
                .method = ETCD_MAINTENANCE "Status",
                .message = &request.base,
                .deadline = deadline,
                .on_message = on_status,
                .userdata = ret_id,
        };
        const GrpcError *refused;
        uint64_t messages;
        int r = etcd_request_once(c, &q, NULL, &refused, &messages, reterr);

        if (r >= 0 || !refused)
                return r;
        grpc_clear_error(reterr);

        /* A member without a leader might wait until the deadline to validate the token. */
        q.needs_leader = true;
        if (c->token)
                (void) (etcd_request_once(c, &q, c->token, &refused, &messages, NULL) < 0);
        return 0;
}

/* Metrics need no login, and no quorum. */
static int read_id(EtcdClient *c, const char *url, uint64_t deadline, uint64_t *ret_id, Error **reterr) {
        _cleanup_free_ char *metrics = NULL;
        GrpcChannel *channel;
        const char *found;
        int r;

        r = etcd_channel_of_url(c, url, &channel, reterr);
        if (r >= 0)
                r = grpc_get(channel, "/metrics", deadline, c->cancel_fd, &metrics, reterr);
        if (r == -EPROTO) {
                grpc_clear_error(reterr);
                return read_id_from_status(c, url, deadline, ret_id, reterr);
        }
        if (r < 0)
                return r;
        found = strstr(metrics, SERVER_ID);
        if (found)
                *ret_id = strtoull(found + strlen(SERVER_ID), NULL, 16);
        return 0;
}

/* Returns 1 if the member answers at this URL, 0 if an unidentified member does, and an error for another member. */
static int answers_as(EtcdClient *c, const char *url, uint64_t id, uint64_t deadline, Error **reterr) {
        uint64_t other = 0;
        int r = read_id(c, url, deadline, &other, reterr);

        if (r < 0)
                return r;
        if (id == 0 || other == id)
                return 1;
        if (other == 0)
                return 0;
        return fail(reterr, -EHOSTUNREACH, "%s: member %" PRIx64 " answers at this URL, not %" PRIx64, url, other, id);
}

/* Each URL gets its share of the time, and as much is left for the call itself. */
static int search(EtcdClient *c, EtcdRoute *route, uint64_t deadline, Error **reterr) {
        _cleanup_free_ Error *all = NULL;
        size_t n = strv_length(route->urls);
        int result = 0;

        for (size_t i = 0; i < n; i++) {
                uint64_t now = now_boot(), left = deadline > now ? deadline - now : 0;
                _cleanup_free_ Error *why = NULL;
                char *url = route->urls[i];
                int r = answers_as(c, url, route->id, now + left / (n - i + 1), &why);

                if (r >= 0) {
                        memmove(route->urls + 1, route->urls, i * sizeof(char *));
                        route->urls[0] = url;
                        route->found = r > 0; /* otherwise the next call searches again, perhaps with a token */
                        return 0;
                }
                if (r == -ECANCELED)
                        return fail_with(reterr, r, why);
                if (result == 0 || etcd_error_is_silence(result))
                        result = r;
                (void) fail(&all, r, "%s%s%s", all, all ? "; " : "", CAUSE(why, r));
        }
        return fail_with(reterr, result, all);
}

int etcd_channel(EtcdClient *c, const char *endpoint, uint64_t deadline, GrpcChannel **ret, Error **reterr) {
        EtcdRoute *route;
        int r = 0;

        if (!strpbrk(endpoint, ",#"))
                return etcd_channel_of_url(c, endpoint, ret, reterr);

        route = route_find(c, endpoint);
        if (!route) {
                if (c->n_routes == ELEMENTSOF(c->routes))
                        etcd_routes_free(c);
                route = c->routes + c->n_routes;
                r = route_parse(endpoint, route);
                if (r < 0) {
                        etcd_route_done(route);
                        return r;
                }
                c->n_routes++;
        }
        if (!route->found)
                r = search(c, route, deadline, reterr);
        return r < 0 ? r : etcd_channel_of_url(c, route->urls[0], ret, reterr);
}

void etcd_channel_failed(EtcdClient *c, const char *endpoint) {
        EtcdRoute *route = route_find(c, endpoint);

        if (route)
                route->found = false;
}

static int pack_frame(const ProtobufCMessage *message, uint8_t **ret, size_t *ret_size) {
        size_t size = protobuf_c_message_get_packed_size(message);
        uint8_t *frame;

        if (size > GRPC_MESSAGE_SIZE_MAX)
                return -E2BIG;
        frame = xmalloc(GRPC_PREFIX_SIZE + size);
        grpc_frame_prefix(frame, (uint32_t) size);
        protobuf_c_message_pack(message, frame + GRPC_PREFIX_SIZE);
        *ret = frame;
        *ret_size = GRPC_PREFIX_SIZE + size;
        return 0;
}

int etcd_request_once(EtcdClient *c, const EtcdRequest *q, const char *token, const GrpcError **ret_why,
                      uint64_t *ret_messages, Error **reterr) {
        GrpcCall call = {
                .method = q->method,
                .token = token,
                .deadline = q->deadline,
                .idle = q->idle,
                .fresh = q->changes_cluster,
                .needs_leader = q->needs_leader,
                .cancel_fd = c->cancel_fd,
                .on_message = q->on_message,
                .userdata = q->userdata,
        };
        GrpcStatus status = {};
        GrpcChannel *channel;
        const GrpcError *why;
        const char *message;
        uint8_t *frame;
        int r;

        *ret_why = NULL;
        *ret_messages = 0;
        r = etcd_channel(c, q->endpoint, q->deadline, &channel, reterr);
        if (r < 0)
                return r;
        r = pack_frame(q->message, &frame, &call.frame_size);
        if (r < 0)
                return r;

        call.frame = frame;
        r = grpc_call(channel, &call, &status, reterr);
        explicit_bzero(frame, call.frame_size); /* it may hold the password */
        free(frame);
        *ret_messages = status.messages;
        if (r < 0)
                etcd_channel_failed(c, q->endpoint);
        if (r < 0 || status.code == GRPC_OK)
                return r;

        *ret_why = why = grpc_error_lookup(status.code, status.message);
        message = status.message[0] ? status.message : "nothing";
        return fail(reterr, why->error, "%s at %s: %s (etcd says, with code %u: %s)", grpc_method_name(q->method),
                    grpc_channel_endpoint(channel), why->sentence, status.code, message,
                    why->hint ? advise_text("%s", why->hint) : NULL);
}
