/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "engine/retry.h"
#include "rescue.h"

/* Checks once. Returns 1 if the member is alone, 0 if not (*reterr says why), or -ECANCELED. */
static int is_alone(Work *w, void *userdata, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        Host *own = work_this_host(w);
        int r;

        r = etcd_member_list(w->etcd, own->client_url, /* linearizable= */ true, ETCD_TIMEOUT, &members, reterr);
        if (r < 0)
                return r == -ECANCELED ? r : 0;
        /* The question about alarms goes through raft in every version; the list does not in 3.4. */
        r = etcd_alarms(w->etcd, own->client_url, ETCD_TIMEOUT, /* ret= */ NULL, reterr);
        if (r < 0)
                return r == -ECANCELED ? r : 0;

        if (members->n == 1 && !members->items[0].learner &&
            strv_contains(members->items[0].peer_urls, own->peer_url)) {
                own->role = ROLE_MEMBER; /* from now on it is one to ask */
                own->member_id = members->items[0].id;
                return 1;
        }
        (void) fail(reterr, -EUCLEAN, "%s: the member list has %zu members instead of only this one", own->address,
                    members->n);

        /* Before 3.5.25 force-new-cluster leaves learners in the list. */
        for (const EtcdMember *m = members->items; m < members->items + members->n; m++) {
                if (!m->learner || strv_contains(m->peer_urls, own->peer_url))
                        continue;
                r = etcd_member_remove(w->etcd, own->client_url, m->id, ETCD_TIMEOUT, reterr);
                if (r == -ECANCELED)
                        return r;
        }
        return 0;
}

int rescue_wait_alone(Work *w, uint64_t timeout, Error **reterr) {
        int r;

        r = work_poll(w, &(Poll){ .until = now_boot() + timeout }, is_alone, /* userdata= */ NULL, reterr);
        if (r < 0)
                return r;
        return r > 0 ? 0 : -ETIMEDOUT;
}
