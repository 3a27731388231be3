/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "auth-revision.h"

#include "basic/error.h"
#include "systemd/host-state.h"

#define MEASURE_TIMEOUT (5 * USEC_PER_SEC)

void auth_offset_narrow(AuthOffset *offset, uint64_t first, uint64_t second, bool second_is_later) {
        int64_t difference = (int64_t) (second - first);

        if (second_is_later && difference < offset->high)
                offset->high = difference;
        if (!second_is_later && difference > offset->low)
                offset->low = difference;
}

int64_t auth_offset_proven(const AuthOffset *offset) {
        if (offset->low > 0)
                return offset->low;
        return offset->high < 0 ? offset->high : 0;
}

static int wait_for_index(const Inspector *in, const char *endpoint, uint64_t index, Error **reterr) {
        uint64_t deadline = now_boot() + MEASURE_TIMEOUT;

        while (index > 0) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                int r;

                r = etcd_status(in->etcd, endpoint, ETCD_TIMEOUT, &status, reterr);
                if (r < 0)
                        return r;
                if (status.raft_applied_index >= index)
                        break;
                if (now_boot() >= deadline)
                        return fail(reterr, -EAGAIN, "%s is behind the other members", endpoint);

                r = sleep_or_cancel(in->cancel_fd, POLL_INTERVAL / 20);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Reads the revision once the member has applied *index. Then advances *index to one that covers this reading. */
static int read_in_order(const Inspector *in, const char *endpoint, bool use_raft, uint64_t *index, uint64_t *ret,
                         Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = wait_for_index(in, endpoint, *index, reterr);
        if (r < 0)
                return r;

        r = etcd_auth_revision(in->etcd, endpoint, use_raft, ETCD_TIMEOUT, ret, reterr);
        if (r < 0)
                return r;

        r = etcd_status(in->etcd, endpoint, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;

        *index = status.raft_index;
        return 0;
}

int auth_offset_measure(const Inspector *in, const char *first, const char *second, bool use_raft, AuthOffset *offset,
                        Error **reterr) {
        uint64_t deadline = now_boot() + MEASURE_TIMEOUT, index = 0, revisions[2] = {};

        /* Three readings are needed for both limits. */
        for (unsigned n = 0; !auth_offset_is_exact(offset) && (n < 3 || now_boot() < deadline); n++) {
                bool is_second = n % 2 == 1;
                int r;

                r = read_in_order(in, is_second ? second : first, use_raft, &index, revisions + is_second, reterr);
                if (r < 0)
                        return r;
                if (n > 0)
                        auth_offset_narrow(offset, revisions[0], revisions[1], is_second);
        }
        return 0;
}
