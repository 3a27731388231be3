/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Queries a member's raft state without a login, and therefore without a quorum. etcd checks whether it is a learner
 * and whether it has a leader before it checks the caller's token, so the reason for a refusal is the answer. */

#include "etcd-internal.h"

#include "basic/error.h"
#include "grpc-transport.h"

static int ignore_message(const uint8_t *data, size_t size, void *userdata) {
        return 0;
}

/* Stores etcd's reason for refusing the call in *ret, or zeroes if the call was served. */
static int call_without_login(EtcdClient *c, EtcdRequest q, GrpcError *ret, Error **reterr) {
        Pb__Nothing nothing = PB__NOTHING__INIT;
        _cleanup_free_ Error *why = NULL;
        const GrpcError *refusal;
        uint64_t messages;
        int r;

        *ret = (GrpcError){};
        q.message = &nothing.base;
        q.on_message = ignore_message;
        r = etcd_request_once(c, &q, /* token= */ NULL, &refusal, &messages, &why);
        if (r >= 0)
                return 0;
        if (!refusal || (r != -EACCES && !refusal->no_leader && !refusal->learner))
                return fail_with(reterr, r, why);

        *ret = *refusal;
        return 0;
}

int etcd_has_leader(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        const EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_MAINTENANCE "Status",
                .needs_leader = true,
                .deadline = deadline_after(timeout),
        };
        GrpcError refusal;
        int r;

        r = call_without_login(c, q, &refusal, reterr);
        if (r < 0)
                return r;

        return !refusal.no_leader;
}

int etcd_is_learner(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        const EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_CLUSTER "MemberList",
                .deadline = deadline_after(timeout),
        };
        GrpcError refusal;
        int r;

        r = call_without_login(c, q, &refusal, reterr);
        if (r < 0)
                return r;

        return refusal.learner;
}
