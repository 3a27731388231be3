/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Shared by the files behind etcd-client.h; nobody else includes it. */

#include "basic/cleanup.h"
#include "etcd-client.h"
#include "etcd/etcd.pb-c.h"
#include "grpc.h"

/* What is known of an endpoint that is several URLs: the one that answered last is the first. */
typedef struct EtcdRoute {
        char *endpoint, **urls;
        uint64_t id; /* of the member; 0: any */
        bool found;  /* urls[0] has answered, and no call to it has failed since */
} EtcdRoute;

struct EtcdClient {
        char *user, *password;
        char *ca_file, *cert_file, *key_file, *server_name;
        bool unverified, like_java;
        GrpcOnUnknownCertificate on_unknown_certificate;
        void *userdata;
        int cancel_fd;

        char **voters;
        char *token;   /* NULL: not logged in */
        bool auth_off; /* the cluster said so: no login, until it asks for one */

        GrpcChannel *channels[ETCD_MEMBERS_MAX];
        size_t n_channels;

        EtcdRoute routes[ETCD_MEMBERS_MAX];
        size_t n_routes;
};

typedef enum EtcdLogin {
        ETCD_LOGIN_ALWAYS,
        ETCD_LOGIN_WHEN_REFUSED,
        ETCD_LOGIN_NEVER,
} EtcdLogin;

/* One call as etcd-auth.c makes it: logging in first, or again, as needed. */
typedef struct EtcdRequest {
        const char *endpoint;
        const char *method;
        const ProtobufCMessage *message;
        EtcdLogin login;
        bool changes_cluster; /* must not be sent twice unseen */
        bool needs_leader;    /* as in GrpcCall */
        uint64_t deadline;
        uint64_t idle; /* as in GrpcCall: > 0 makes it a stream */
        GrpcOnMessage on_message;
        void *userdata;
} EtcdRequest;

int etcd_request(EtcdClient *c, const EtcdRequest *q, Error **reterr) _must_check_;

/* One try of a request with this token (NULL: none). *ret_why is what etcd's status means, NULL unless it sent an
 * error. */
int etcd_request_once(EtcdClient *c, const EtcdRequest *q, const char *token, const GrpcError **ret_why,
                      uint64_t *ret_messages, Error **reterr) _must_check_;

/* A request with one answer, unpacked to *ret (of the type of `descriptor`), for protobuf_c_message_free_unpacked().
 * `ret` may be NULL. */
int etcd_unary(EtcdClient *c, EtcdRequest q, const ProtobufCMessageDescriptor *descriptor, void *ret,
               Error **reterr) _must_check_;

/* Calls a method that takes no arguments, and discards its answer. */
int etcd_call_method(EtcdClient *c, const char *endpoint, const char *method, uint64_t timeout,
                     Error **reterr) _must_check_;

/* Unpacks with a bound on memory, as a small message can ask for a large tree. -EPROTO where it is malformed. */
int etcd_unpack(const ProtobufCMessageDescriptor *descriptor, const uint8_t *data, size_t size, void *ret) _must_check_;

static inline void etcd_message_freep(void *p) {
        ProtobufCMessage *m = *(ProtobufCMessage **) p;

        if (m)
                protobuf_c_message_free_unpacked(m, NULL);
}
#define _cleanup_message_ _cleanup_(etcd_message_freep)

/* The channel of an endpoint; of several URLs, the one that answers as this member is searched, until the deadline. */
int etcd_channel(EtcdClient *c, const char *endpoint, uint64_t deadline, GrpcChannel **ret,
                 Error **reterr) _must_check_;
/* Notes that a call to the endpoint failed, so that the next one searches its URLs again. */
void etcd_channel_failed(EtcdClient *c, const char *endpoint);
int etcd_channel_of_url(EtcdClient *c, const char *url, GrpcChannel **ret, Error **reterr) _must_check_;
void etcd_route_done(EtcdRoute *route);
void etcd_routes_free(EtcdClient *c);

/* Returns whether a text from etcd is printable ASCII of at most `max` bytes. */
bool etcd_text_ok(const char *s, size_t max);

/* Returns -EPROTO, with a message naming the endpoint, the call, and what the answer lacks. */
int etcd_malformed(const char *endpoint, const char *method, const char *what, Error **reterr) _must_check_;

#define ETCD_CLUSTER "etcdserverpb.Cluster/"
#define ETCD_MAINTENANCE "etcdserverpb.Maintenance/"
#define ETCD_KV "etcdserverpb.KV/"
