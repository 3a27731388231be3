/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A test of the way to a member's peer port. */

#include "etcd-internal.h"

#include "basic/string-util.h"
#include "grpc-transport.h"

#define PADDING_SIZE 16000 /* more than a jumbo frame */

static int discard(const void *data, size_t size, void *userdata) {
        return 0;
}

int etcd_ping_peer(EtcdClient *c, const char *peer_url, uint64_t timeout, Error **reterr) {
        _cleanup_free_ char *padding = format("x-dhetcd-padding: %0*d", PADDING_SIZE, 0);
        Transfer transfer = {
                .what = "/version",
                .path = "/version",
                .headers = &(struct curl_slist){ .data = padding },
                .deadline = deadline_after(timeout),
                .cancel_fd = c->cancel_fd,
                .http1 = true,
                .on_data = discard,
        };
        GrpcChannel *channel;
        int r;

        r = etcd_channel_of_url(c, peer_url, &channel, reterr);
        if (r < 0)
                return r;

        return grpc_channel_transfer(channel, &transfer, reterr);
}
