/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Asks the members whether they are alive. Nothing here needs a login, which only a quorum gives. */

#include "gather.h"

#include "basic/error.h"
#include "systemd/host-state.h"

#define ROUNDS 4U
#define ROUND_PAUSE (2 * USEC_PER_SEC) /* an election takes one second, and two in a bad network */

/* A host that is off costs a timeout in every round. With several such hosts, the last round begins after this time,
 * which is about when it would begin with one. */
#define LAST_ROUND_AFTER (12 * USEC_PER_SEC)

/* The peer port asks for a certificate that the worker does not have, and so shows that the member is there. Any
 * HTTP request would do; the peer port has no metrics. */
bool inspect_peer_answers(const Inspector *in, const char *peer_url) {
        int r = etcd_metrics(in->etcd, peer_url, LIVENESS_TIMEOUT, &(EtcdMetrics){}, NULL);

        return r >= 0 || !etcd_error_is_transient(r) || r == -ECONNRESET;
}

int inspect_sign(const Inspector *in, const char *endpoint, MemberSign *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        *ret = SIGN_UNKNOWN;
        r = etcd_has_leader(in->etcd, endpoint, LIVENESS_TIMEOUT, &why);
        if (r == -ECANCELED || etcd_error_is_transient(r))
                return fail_with(reterr, r, why);
        if (r >= 0)
                *ret = r > 0 ? SIGN_LEADER : SIGN_NO_LEADER;
        return 0;
}

int inspect_liveness(const Inspector *in, ViewMember *m, bool try_peer_port) {
        int r;

        if (!m->endpoint)
                return 0;

        free(TAKE_PTR(m->error));
        r = inspect_sign(in, m->endpoint, &m->sign, &m->error);
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                m->silent = !(try_peer_port && m->peer_url && inspect_peer_answers(in, m->peer_url));
                return 0;
        }
        m->silent = false;

        /* A learner never forgets its leader. Only a voter with a quorum answers a request that goes through raft. */
        if (m->vote_unknown && m->sign == SIGN_LEADER && try_peer_port)
                m->vote_unknown = etcd_alarms(in->etcd, m->endpoint, LIVENESS_TIMEOUT, /* ret= */ NULL, NULL) < 0;
        return 1;
}

int inspect_quorum(const Inspector *in, View *v) {
        uint64_t start = now_boot();

        for (unsigned round = 1;; round++) {
                bool is_last = round == ROUNDS || now_boot() >= start + LAST_ROUND_AFTER;
                int r;

                FOREACH_VIEW_MEMBER (m, v) {
                        r = inspect_liveness(in, m, /* try_peer_port= */ is_last);
                        if (r < 0)
                                return r;
                }
                if (is_last || view_majority_is_alive(v))
                        return 0;

                r = sleep_or_cancel(in->cancel_fd, ROUND_PAUSE);
                if (r < 0)
                        return r;
        }
}
