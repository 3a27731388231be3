/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a member is removed: that it is one, and that the cluster is healthy without it. Hosts that do
 * not answer are left out, the removed one among them: it may be dead. */

#include <inttypes.h>

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "engine/steps/steps.h"
#include "kinds/add/preflight.h"
#include "remove.h"

/* ---- the cluster ---- */

static int by_number(const void *a, const void *b) {
        return strverscmp(((const EtcdMember *) a)->name, ((const EtcdMember *) b)->name);
}

/* The members are added in the order in which all jobs lock them. */
static int plan_members(Work *w, const EtcdMembers *members, char **reterr) {
        _cleanup_free_ EtcdMember *sorted = calloc(members->n, sizeof(EtcdMember));

        if (!sorted)
                return -ENOMEM;
        memcpy(sorted, members->items, members->n * sizeof(EtcdMember));
        qsort(sorted, members->n, sizeof(EtcdMember), by_number);

        for (const EtcdMember *m = sorted; m < sorted + members->n; m++) {
                bool target = preflight_is_old_member(w, m);
                int r;

                if (target && work_old_member(w))
                        return fail(reterr, -ENOTUNIQ,
                                    "two members have the address %s. Remove the wrong one by its ID: etcdctl.sh "
                                    "member list, etcdctl.sh member remove ID",
                                    w->request->old);

                r = target ? preflight_plan_old_member(w, m) : preflight_plan_member(w, m, reterr);
                if (r < 0)
                        return r;
        }
        if (!work_old_member(w))
                return fail(reterr, -ENOENT, "%s is not a member of the cluster; see: dhetcd cluster", w->request->old);
        if (members->n == 1)
                return fail(reterr, -EINVAL, "%s is the only member, and cannot be removed", w->request->old);
        return 0;
}

int remove_check_quorum(Work *w, char **reterr) {
        _cleanup_(view_done) View v = {};
        int r;

        view_set_job(&v, w);
        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;

        return judge_obstacles(w, &v, MOMENT_SHRUNK, reterr);
}

/* ---- the hosts ---- */

static int leave_out_silent_hosts(Work *w, const View *v, char **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                const ViewHost *host = view_host(v, h->address);

                if (!host->error)
                        continue;
                if (h->this_host)
                        return fail(reterr, host->error_code, "%s", host->error);

                h->reach = REACH_LOST;
                work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h,
                           "%s does not answer, so nothing is changed on it: %s", h->address, host->error);
        }
        return 0;
}

static int find_vendor_cluster(Work *w, char **reterr) {
        Host *target = work_old_member(w);
        const char *id = NULL;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (!id && h != target)
                        id = h->facts.cluster_id;
        if (!id)
                return fail(reterr, -ENOENT, "no host has the link %s, which names the cluster", DH_ETCD_LATEST);

        if (!host_is_lost(target) && target->facts.cluster_id && !streq(target->facts.cluster_id, id)) {
                target->reach = REACH_LOST;
                work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, target,
                           "%s now belongs to another cluster (%s), so nothing is changed on it", target->address,
                           target->facts.cluster_id);
        }

        w->roster.cluster_id = strdup(id);
        return w->roster.cluster_id ? 0 : -ENOMEM;
}

static int examine_hosts(Work *w, View *v, char **reterr) {
        int r;

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        if (r < 0)
                return r;

        r = leave_out_silent_hosts(w, v, reterr);
        if (r < 0)
                return r;

        r = find_vendor_cluster(w, reterr);
        if (r < 0)
                return r;

        view_set_job(v, w);
        r = judge_refusals(w, v, MOMENT_REMOVAL, reterr);
        if (r < 0)
                return r;

        return view_gather_survey(w, 0, v);
}

/* ---- the steps ---- */

static int remove_probe_apply(void *world, char **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        Work *w = world;
        int r;

        r = preflight_open(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_list_members(w, &own, /* need_quorum= */ true, &v, reterr);
        if (r < 0)
                return r;

        r = plan_members(w, v.cluster.list, reterr);
        if (r < 0)
                return r;

        r = preflight_complete_roster(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_query_members(w, &v);
        if (r < 0)
                return r;

        /* Before a host is left out: its member's data counts all the same. */
        r = view_compare_data(w, &v);
        if (r < 0)
                return r;

        r = examine_hosts(w, &v, reterr);
        if (r < 0)
                return r;

        r = judge(w, &v, MOMENT_REMOVAL, reterr);
        if (r < 0)
                return r;

        w->db_size = view_db_size(&v);
        return work_save_plan(w, reterr);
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
                       ? fail(reterr, -EAGAIN,
                              "another job has changed the cluster in the meantime; see: dhetcd cluster")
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
        .title = "Locking every host for this job, and saving its configuration",
        .undoes = "every host is restored to its first snapshot, and unlocked",
        .refuses = true,
        .locks_all = true,
        .apply = remove_lock_apply,
};
