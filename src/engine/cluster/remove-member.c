/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "remove-member.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "cluster.h"

/* Returns 1 if the node is in the member list, as `ret`; else 0. A member at its address that this job did not add is
 * somebody else's, and stays; if it is the one that the job replaces in place, the node is not in the list. A learner
 * whose ID was never received is ours: the answer was lost. */
static int find_node(Work *w, const Host *h, bool insist, EtcdMember *ret, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        const EtcdMember *found;
        const Host *old = work_old_member(w);
        int r = cluster_members(w, &members, reterr);

        if (r < 0)
                return r;
        found = etcd_members_find_id(members, h->member_id) ?: etcd_members_find_peer(members, h->peer_url);
        if (!found || (old && old != h && old->member_id == found->id))
                return 0;
        *ret = (EtcdMember){ .id = found->id, .learner = found->learner };
        if (found->id == h->member_id || (h->member_id == 0 && found->learner))
                return 1;
        return !insist ? 0
                       : fail(reterr, -EPERM,
                              "%s is in the member list as %" PRIx64
                              ", but this job did not add it, and leaves it alone",
                              h->address, found->id,
                              advise("To remove it, run", "etcdctl.sh member remove %" PRIx64, found->id),
                              advise("Then run", "dhetcd recover %s", w->job));
}

static int ask_to_remove(Work *w, const Host *voter, void *userdata, Error **reterr) {
        const EtcdMember *m = userdata;

        return etcd_member_remove(w->etcd, voter->client_url, m->id, ETCD_TIMEOUT, reterr);
}

/* A leader whose client port does not work, as with an expired certificate, cannot be asked to hand over. */
static int fail_as_leader(const Work *w, const Host *leader, Error **reterr) {
        size_t voters = 1, others_up = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};

                if (h == leader || !host_votes(h))
                        continue;
                voters++;
                others_up +=
                        !host_is_lost(h) && etcd_status(w->etcd, h->client_url, LIVENESS_TIMEOUT, &status, NULL) >= 0;
        }

        if (others_up <= voters / 2)
                return fail(reterr, -EAGAIN, "%s stays the leader, and the quorum needs it", leader->address,
                            advise_doctor());
        return fail(reterr, -EAGAIN, "%s stays the leader", leader->address,
                    advise_on(leader->address, "To have another one elected, run", "systemctl stop " DH_ETCD_UNIT));
}

/* Returns -EINPROGRESS if the member was the leader; the next attempt shows whether it has handed over. */
static int remove_once(Work *w, Host *h, EtcdMember *m, Error **reterr) {
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        if (leader == h) {
                r = cluster_hand_over(w, leader, reterr);
                if (r < 0)
                        return r;

                return -EINPROGRESS;
        }

        r = cluster_change(w, h, ask_to_remove, m, reterr);
        return r == -ENOENT ? 0 : r;
}

int cluster_remove_member(Work *w, Host *h, bool insist, Error **reterr) {
        uint64_t deadline = now_boot() + REMOVE_TIMEOUT;

        for (;;) {
                _cleanup_free_ Error *why = NULL;
                EtcdMember m;
                int r = find_node(w, h, insist, &m, reterr);

                if (r <= 0)
                        return r;
                work_progress(w, "removing the %s %s from the cluster", m.learner ? "learner" : "voter", h->address);
                r = remove_once(w, h, &m, &why);
                if (r < 0 && (now_boot() >= deadline || work_sleep(w, POLL_INTERVAL) == -ESHUTDOWN)) {
                        if (r == -EINPROGRESS)
                                return fail_as_leader(w, h, reterr);
                        return fail_with(reterr, r, why);
                }
        }
}
