/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-mend.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/record.h"
#include "basic/string-util.h"
#include "etcd-internal.h"
#include "grpc-transport.h"

bool etcd_auth_is_off(const EtcdClient *c) {
        return c->auth_off;
}

int etcd_enable_auth(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        return etcd_call_method(c, endpoint, "etcdserverpb.Auth/AuthEnable", timeout, reterr);
}

static int shrink_database(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = etcd_status(c, endpoint, timeout, &status, reterr);
        if (r < 0)
                return r;

        r = etcd_compact(c, endpoint, status.revision, timeout, reterr);
        if (r < 0)
                return r;

        return etcd_call_method(c, endpoint, ETCD_MAINTENANCE "Defragment", timeout, reterr);
}

/* A member may serve its metrics elsewhere. Then only a write shows that it is full. */
static int check_quota(EtcdClient *c, const char *endpoint, bool was_full, uint64_t timeout, Error **reterr) {
        EtcdMetrics metrics;

        if (etcd_metrics(c, endpoint, timeout, &metrics, NULL) < 0 || metrics.quota == 0)
                return 0;
        if (fits_quota(metrics.size, metrics.quota) || (!was_full && metrics.size < metrics.quota))
                return 0;

        return fail(reterr, -EDQUOT, "the database has %" PRIu64 " MiB, and quota-backend-bytes is %" PRIu64 " MiB",
                    metrics.size >> 20, metrics.quota >> 20);
}

int etcd_make_writable(EtcdClient *c, const char *endpoint, bool shrink, uint64_t timeout, Error **reterr) {
        EtcdAlarms active;
        int r;

        r = etcd_alarms(c, endpoint, timeout, &active, reterr);
        if (r < 0)
                return r;

        FOREACH_ITEM (alarm, &active, items) {
                r = etcd_disarm(c, endpoint, alarm, timeout, reterr);
                if (r < 0)
                        return r;
        }

        /* The alarm CORRUPT would have forbidden the compaction. While the database shrinks, a client may raise NOSPACE
         * again. */
        if (shrink) {
                r = shrink_database(c, endpoint, timeout, reterr);
                if (r < 0)
                        return r;

                r = etcd_make_writable(c, endpoint, /* shrink= */ false, timeout, reterr);
                if (r < 0)
                        return r;
        }

        r = check_quota(c, endpoint, etcd_alarms_contain(&active, ETCD_ALARM_NOSPACE), timeout, reterr);
        if (r < 0)
                return r;

        return active.n_items > 0;
}
