/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "alarm.h"

#include "basic/error.h"
#include "cluster.h"
#include "inspect/alarm-text.h"

static const char *address_in_plan(uint64_t member_id, const void *userdata) {
        const Work *w = userdata;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->member_id == member_id)
                        return h->address;
        return NULL;
}

int alarms_find(Work *w, Error **ret, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus s = {};
        EtcdAlarms alarms;
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;
        r = etcd_alarms(w->etcd, leader->client_url, ETCD_TIMEOUT, &alarms, reterr);
        if (r < 0 || alarms.n_items == 0)
                return r;
        r = etcd_status(w->etcd, leader->client_url, ETCD_TIMEOUT, &s, reterr);
        if (r < 0)
                return r;
        *ret = alarms_explain(&alarms, s.revision, address_in_plan, w);
        return 1;
}
