/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "undo-job.h"

#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "kinds/remove/remove.h"

#define REMOVE_TIMEOUT (30 * USEC_PER_SEC) /* etcd wants a quorum of the others connected for 5 s first */

/* ---- the cluster ---- */

/* Returns 1 if the node is in the member list, as `ret`; else 0. A member at its address that this job did not add is
 * somebody else's, and stays; if it is the one that the job replaces in place, the node is not in the list. A learner
 * whose ID was never received is ours: the answer was lost. */
static int find_node(Work *w, const Host *h, bool insist, EtcdMember *ret, char **reterr) {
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
                              ", but this job did not add it, and leaves it alone. Remove it with \"etcdctl.sh member "
                              "remove %" PRIx64 "\", then run \"dhetcd recover %s\"",
                              h->address, found->id, found->id, w->job);
}

static int ask_to_remove(Work *w, const Host *voter, void *userdata, char **reterr) {
        const EtcdMember *m = userdata;

        return etcd_member_remove(w->etcd, voter->client_url, m->id, ETCD_TIMEOUT, reterr);
}

static int remove_once(Work *w, Host *h, EtcdMember *m, char **reterr) {
        Host *leader;
        int r = cluster_leader(w, &leader, reterr);

        if (r >= 0 && leader == h) {
                r = cluster_hand_over(w, leader, reterr);
                return r < 0 ? r : -EAGAIN;
        }
        if (r >= 0)
                r = cluster_change(w, h, ask_to_remove, m, reterr);
        return r == -ENOENT ? 0 : r;
}

int undo_remove_node(Work *w, Host *h, bool insist, char **reterr) {
        uint64_t deadline = now_boot() + REMOVE_TIMEOUT;

        for (;;) {
                _cleanup_free_ char *why = NULL;
                EtcdMember m;
                int r = find_node(w, h, insist, &m, reterr);

                if (r <= 0)
                        return r;
                work_progress(w, "removing the %s %s from the cluster", m.learner ? "learner" : "voter", h->address);
                r = remove_once(w, h, &m, &why);
                if (r < 0 && (now_boot() >= deadline || work_sleep(w, POLL_INTERVAL) == -ESHUTDOWN))
                        return fail(reterr, r, "%s", error_text(why, r));
        }
}

/* ---- the hosts ---- */

static int undo_host(Work *w, Host *h, char **reterr) {
        int r = h->hold != HOLD_NONE ? host_undo(h->client, w->job, w->config->step_timeout_usec, reterr) : 0;

        if (r > 0 && !h->this_host) /* which has logged it */
                work_event(w, EVENT_HOST_RESTORED, LOG_NOTICE, h, "%s is as it was before the job", h->address);
        if (h->hold != HOLD_NONE)
                h->hold = r < 0 ? HOLD_LOCKED : HOLD_UNDONE;
        return r < 0 ? r : 0;
}

int undo_members(Work *w, char **reterr) {
        int r = cluster_wait_late(w, reterr);

        for (unsigned node = (unsigned) strv_length(w->request->nodes); node > 0; node--)
                FOREACH_HOST (h, w, HOSTS_NEW) {
                        if (r < 0 || h->joins != node || !txn_was_begun(w->transaction, step_that_adds(w, node)))
                                continue;
                        host_set_promoted(h, work_was_begun(w, &step_promote, node)); /* until it is known */
                        r = undo_remove_node(w, h, /* insist= */ true, reterr);
                }
        /* The quorum may depend on a member that did not start with its changed files. As long as no new node was
         * started the job cannot go forward, so the members need not wait for the removal of the learner. */
        if (r < 0 && !work_was_begun(w, &step_start, 1))
                (void) (on_hosts(w, is_member, undo_host, NULL) < 0);
        return r;
}

static bool is_undone(const Work *w, const Host *h) {
        return h->hold == HOLD_UNDONE;
}

static int release_undone(Work *w, Host *h, char **reterr) {
        return host_unlock(h->client, w->job, "rolled-back", CALL_TIMEOUT, reterr);
}

/* It has keys. */
static int remove_package(const Work *w) {
        _cleanup_free_ char *path = work_package_path(w);

        return path ? unlink_durable(path) : -ENOMEM;
}

int undo_hosts(Work *w, char **reterr) {
        int r, k;

        if (w->etcd)
                etcd_client_disconnect(w->etcd);
        r = on_hosts(w, NULL, undo_host, reterr);
        relay_scripts(w);
        k = on_hosts(w, is_undone, release_undone, r < 0 ? NULL : reterr);
        if (r >= 0)
                r = k;
        return r < 0 ? r : remove_package(w);
}

static int release_host(Work *w, Host *h, char **reterr) {
        return h->hold != HOLD_NONE ? host_unlock(h->client, w->job, "succeeded", CALL_TIMEOUT, reterr) : 0;
}

int release_hosts(Work *w, char **reterr) {
        int r = on_hosts(w, NULL, release_host, reterr);

        return r < 0 ? r : remove_package(w);
}
