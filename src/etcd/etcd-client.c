/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The client itself: its options, its channels, and how answers are unpacked. */

#include "etcd-internal.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "grpc-transport.h"

#define UNPACK_MEMORY_MAX (64U * 1024U * 1024U)

int etcd_client_new(const EtcdOptions *options, EtcdClient **ret, Error **reterr) {
        _cleanup_(etcd_client_freep) EtcdClient *c = NULL;

        if ((options->user && !options->password) || !options->cert_file != !options->key_file)
                return fail(reterr, -EINVAL, "etcd: a user needs a password, and a client certificate needs its key");
        if (options->user && options->unverified)
                return fail(reterr, -EINVAL, "etcd: a password is sent only to a verified server");
        if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
                return fail(reterr, -EIO, "etcd: libcurl cannot be initialized");

        c = xcalloc(1, sizeof(*c));
        c->cancel_fd = options->cancel_fd;
        c->unverified = options->unverified;
        c->like_java = options->like_java;
        c->on_unknown_certificate = options->on_unknown_certificate;
        c->userdata = options->userdata;
        c->user = copy_or_null(options->user);
        c->password = copy_or_null(options->password);
        c->ca_file = copy_or_null(options->ca_file);
        c->cert_file = copy_or_null(options->cert_file);
        c->key_file = copy_or_null(options->key_file);
        c->server_name = copy_or_null(options->server_name);

        *ret = TAKE_PTR(c);
        return 0;
}

void etcd_route_done(EtcdRoute *route) {
        free(route->endpoint);
        strv_free(route->urls);
        *route = (EtcdRoute){};
}

void etcd_routes_free(EtcdClient *c) {
        while (c->n_routes > 0)
                etcd_route_done(&c->routes[--c->n_routes]);
}

EtcdClient *etcd_client_free(EtcdClient *c) {
        if (!c)
                return NULL;

        etcd_client_disconnect(c);
        etcd_routes_free(c);
        curl_global_cleanup();
        free_secret(c->password);
        free_secret(c->token);
        free(c->user);
        free(c->ca_file);
        free(c->cert_file);
        free(c->key_file);
        free(c->server_name);
        strv_free(c->voters);
        free(c);
        return NULL;
}

void etcd_client_set_cancel(EtcdClient *c, int cancel_fd) {
        c->cancel_fd = cancel_fd;
}

void etcd_client_disconnect(EtcdClient *c) {
        for (size_t i = 0; i < c->n_channels; i++)
                grpc_channel_free(c->channels[i]);
        c->n_channels = 0;
}

void etcd_client_set_voters(EtcdClient *c, char *const *endpoints) {
        strv_free(c->voters);
        c->voters = strv_copy(endpoints);
}

int etcd_channel_of_url(EtcdClient *c, const char *url, GrpcChannel **ret, Error **reterr) {
        const GrpcTls tls = { c->ca_file,     c->cert_file,  c->key_file,
                              c->server_name, c->unverified, c->on_unknown_certificate,
                              c->userdata,    c->like_java };
        char host[HOST_MAX];
        uint16_t port;
        int r;

        for (size_t i = 0; i < c->n_channels; i++)
                if (streq(grpc_channel_endpoint(c->channels[i]), url)) {
                        *ret = c->channels[i];
                        return 0;
                }

        if (host_from_url(url, host, &port) < 0)
                return fail(reterr, -EINVAL, "etcd: '%s' is not a valid endpoint; it must be https://HOST:PORT",
                            SHORT(url));
        if (c->n_channels == ELEMENTSOF(c->channels))
                etcd_client_disconnect(c);
        r = grpc_channel_new(url, &tls, ret);
        if (r < 0)
                return r;
        c->channels[c->n_channels++] = *ret;
        return 0;
}

static void *bounded_alloc(void *userdata, size_t size) {
        size_t *left = userdata;

        if (size > *left)
                return NULL;
        *left -= size;
        return xmalloc(size);
}

static void bounded_free(void *userdata, void *p) {
        free(p);
}

int etcd_unpack(const ProtobufCMessageDescriptor *descriptor, const uint8_t *data, size_t size, void *ret) {
        size_t left = UNPACK_MEMORY_MAX;
        ProtobufCAllocator allocator = { bounded_alloc, bounded_free, &left };
        ProtobufCMessage *message = protobuf_c_message_unpack(descriptor, &allocator, size, data);

        if (!message)
                return -EPROTO;
        *(ProtobufCMessage **) ret = message;
        return 0;
}

bool etcd_text_ok(const char *s, size_t max) {
        if (strlen(s) > max)
                return false;
        for (; *s; s++)
                if (*s < 0x20 || *s > 0x7e)
                        return false;
        return true;
}

int etcd_malformed(const char *endpoint, const char *method, const char *what, Error **reterr) {
        return fail(reterr, -EPROTO, "%s at %s: the answer has %s", grpc_method_name(method), endpoint, what);
}

bool etcd_error_is_silence(int error) {
        return error == -ECONNREFUSED || error == -EHOSTUNREACH || error == -ENETUNREACH || error == -ETIMEDOUT;
}

bool etcd_error_is_transient(int error) {
        return etcd_error_is_silence(error) || error == -ECONNRESET || error == -EHOSTDOWN;
}

const char *etcd_id_to_text(char ret[static ID_TEXT_SIZE], uint64_t id) {
        (void) snprintf(ret, ID_TEXT_SIZE, "%" PRIx64, id);
        return id != 0 ? ret : NULL;
}

uint64_t etcd_id_from_text(const char *text) {
        return text ? strtoull(text, NULL, 16) : 0;
}
