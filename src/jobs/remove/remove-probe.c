/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a member is removed: that it is one, and that the cluster is healthy without it. Hosts that do
 * not answer are left out, the removed one among them: it may be dead. */

#include <inttypes.h>

#include "basic/error.h"
#include "jobs/cluster/cluster.h"
#include "jobs/core/hosts.h"
#include "jobs/preflight/preflight.h"
#include "jobs/steps/steps.h"
#include "remove.h"

/* ---- the cluster ---- */

static int by_number(const void *a, const void *b) {
        return strverscmp(((const EtcdMember *) a)->name, ((const EtcdMember *) b)->name);
}

/* In the order in which all jobs lock them. */
static int plan_members(Work *w, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        bool found = false;
        int r = preflight_members(w, &members, reterr);

        if (r >= 0)
                qsort(members->items, members->n, sizeof(*members->items), by_number);
        for (size_t i = 0; r >= 0 && i < members->n; i++) {
                bool target = preflight_is_old_member(w, members->items + i);

                if (found && target)
                        return fail(reterr, -ENOTUNIQ,
                                    "two members have the address %s. Remove the wrong one by its ID: etcdctl.sh "
                                    "member list, etcdctl.sh member remove ID",
                                    w->request->old);
                found = found || target;
                r = target ? preflight_plan_old_member(w, members->items + i)
                           : preflight_plan_member(w, members->items + i, reterr);
        }
        if (r >= 0 && !found)
                return fail(reterr, -ENOENT, "%s is no member of the cluster; see: dhetcd cluster", w->request->old);
        if (r >= 0 && members->n == 1)
                return fail(reterr, -EINVAL, "%s is the only member: without it there is no cluster", w->request->old);
        return r;
}

int remove_check_quorum(Work *w, char **reterr) {
        const Host *target = work_old_member(w);
        size_t others = 0, healthy = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                bool votes = host_votes(h) && h != target;
                int r = votes ? cluster_caught_up(w, h, VOTER_LAG_MAX, NULL, NULL, NULL) : 0;

                if (r < 0)
                        return r;
                others += votes;
                healthy += r > 0;
        }
        if (healthy < others / 2 + 1)
                return fail(
                        reterr, -EHOSTDOWN,
                        "without %s the cluster would have %zu members, of which %zu are healthy and %zu are needed. "
                        "Bring the others back first; see: dhetcd cluster",
                        target->address, others, healthy, others / 2 + 1);
        return 0;
}

static int find_size(Work *w) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(etcd_status_done) EtcdStatus s = {};
                int r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &s, NULL);

                if (r == -ECANCELED)
                        return r;
                if (r >= 0 && s.db_size > w->db_size)
                        w->db_size = s.db_size;
        }
        return 0;
}

/* ---- the hosts ---- */

static int query_removal_host(Work *w, Host *h, char **reterr) {
        _cleanup_free_ char *why = NULL;
        int r = host_describe(h->client, CALL_TIMEOUT, &h->facts, &why);

        if (r >= 0)
                return preflight_host(h->address, &h->facts, reterr);
        if (r == -ECANCELED || r == -ENOMEM || h->this_host)
                return fail(reterr, r, "%s", error_text(why, r));
        h->reach = REACH_LOST;
        work_event(w, EVENT_WARNING, LOG_WARNING, h, "%s: nothing is changed there, as it does not answer: %s",
                   h->address, error_text(why, r));
        return 0;
}

static int probe_hosts(Work *w, char **reterr) {
        Host *target = work_old_member(w);
        int r = on_hosts(w, NULL, query_removal_host, reterr);

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (r >= 0 && !w->roster.cluster_id && h != target && h->facts.cluster_id)
                        w->roster.cluster_id = strdup(h->facts.cluster_id);
        if (r >= 0 && !w->roster.cluster_id)
                return fail(reterr, -ENOENT, "no host has the link %s, which names the cluster", DH_ETCD_LATEST);
        if (r >= 0 && !host_is_lost(target) && target->facts.cluster_id &&
            !streq(target->facts.cluster_id, w->roster.cluster_id)) {
                target->reach = REACH_LOST;
                work_event(w, EVENT_WARNING, LOG_WARNING, target,
                           "%s: nothing is changed there, as its etcd is of another cluster by now, %s",
                           target->address, target->facts.cluster_id);
        }
        return r;
}

/* ---- the steps ---- */

static int remove_probe_apply(void *world, char **reterr) {
        Work *w = world;
        _cleanup_(host_client_freep) HostClient *own = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        Host *this_host;
        int r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);

        if (r >= 0)
                r = preflight_wait_for_host(w, own, &facts, reterr);
        if (r >= 0)
                r = work_seed_trust(w, &facts, reterr);
        if (r >= 0)
                r = work_open_etcd(w, reterr);
        if (r >= 0)
                r = plan_members(w, reterr);
        if (r >= 0 && !work_this_host(w))
                r = work_add_this_host(w, &facts, &this_host, reterr);
        if (r >= 0)
                r = work_set_voters(w);
        if (r >= 0)
                r = probe_hosts(w, reterr);
        if (r >= 0)
                r = remove_check_quorum(w, reterr);
        if (r >= 0)
                r = find_size(w);
        if (r >= 0)
                r = preflight_own_disk(&facts, w->db_size, reterr);
        return r < 0 ? r : work_save_plan(w, reterr);
}

const Step step_remove_probe = {
        .name = "remove-probe",
        .title = "Checking that the cluster is healthy without the member",
        .refuses = true,
        .apply = remove_probe_apply,
};

/* A job that locked the hosts before may have changed the cluster. */
static int check_planned(Work *w, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        size_t planned = 0;
        int r = cluster_members(w, &members, reterr);

        if (r < 0)
                return r;
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->member_id != 0) {
                        planned++;
                        r = r < 0 || etcd_members_find_id(members, h->member_id) ? r : -EAGAIN;
                }
        return r < 0 || planned != members->n
                       ? fail(reterr, -EAGAIN, "another job has changed the cluster meanwhile; see: dhetcd cluster")
                       : 0;
}

static int remove_lock_apply(void *world, char **reterr) {
        Work *w = world;
        int r = lock_hosts(w, w->request->wait_timeout, reterr);

        if (r >= 0)
                r = check_planned(w, reterr);
        return r < 0 ? r : on_hosts(w, NULL, snapshot_host, reterr);
}

const Step step_remove_lock = {
        .name = "remove-lock",
        .title = "Locking every host and taking a first snapshot",
        .refuses = true,
        .locks_all = true,
        .apply = remove_lock_apply,
};
