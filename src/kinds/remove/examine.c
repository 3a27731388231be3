/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What is known before a member is removed: that it is one, and that the cluster is healthy without it. Hosts that do
 * not answer are left out, the removed one among them: it may be dead. */

#include "basic/advice.h"
#include "engine/cluster/quorum.h"
#include "engine/gather.h"
#include "engine/history/view-history.h"
#include "engine/judge.h"
#include "engine/steps/choose-hosts.h"
#include "remove.h"

/* ---- the cluster ---- */

static int by_number(const void *a, const void *b) {
        return strverscmp(((const EtcdMember *) a)->name, ((const EtcdMember *) b)->name);
}

/* The members are added in the order in which all jobs lock them. */
static int plan_members(Work *w, Examined *x, Error **reterr) {
        const EtcdMembers *members = x->view.cluster.list;
        _cleanup_free_ EtcdMember *sorted = xcalloc(members->n, sizeof(EtcdMember));

        memcpy(sorted, members->items, members->n * sizeof(EtcdMember));
        qsort(sorted, members->n, sizeof(EtcdMember), by_number);

        for (const EtcdMember *m = sorted; m < sorted + members->n; m++) {
                bool target = is_old_member(w, m);
                int r;

                if (target && work_old_member(w))
                        return fail(reterr, -ENOTUNIQ, "two members have the address %s", w->request->old,
                                    advise("Find the ID of the wrong one", "etcdctl.sh member list"),
                                    advise("Then remove it", "etcdctl.sh member remove ID"));

                if (target) {
                        choose_old_member(w, m);
                        continue;
                }

                r = choose_member(w, m, reterr);
                if (r < 0)
                        return r;
        }
        if (!work_old_member(w))
                return fail(reterr, -ENOENT, "%s is not a member of the cluster", w->request->old, advise_members());
        if (members->n == 1)
                return fail(reterr, -EINVAL, "%s is the only member, and cannot be removed", w->request->old);
        return 0;
}

int remove_check_quorum(Work *w, Error **reterr) {
        _cleanup_(view_done) View v = {};
        int r;

        view_set_job(&v, w);
        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;

        return judge_obstacles(w, &v, MOMENT_SHRUNK, reterr);
}

/* ---- the hosts ---- */

static int leave_out_silent_hosts(Work *w, const View *v, Error **reterr) {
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

/* A host is up if its etcd answers, or if its kernel refuses the connection because etcd does not run. */
static bool host_is_up(Work *w, const ViewMember *m) {
        if (member_works(m))
                return quorum_peer_answers(w, m->peer_url);

        return m->peer_url &&
               etcd_metrics(w->etcd, m->peer_url, LIVENESS_TIMEOUT, &(EtcdMetrics){}, NULL) == -ECONNREFUSED;
}

/* If a host is up, its sshd has probably only dropped one login. */
static int query_live_hosts_again(Work *w, View *v, Error **reterr) {
        bool is_needed = false;
        int r;

        FOREACH_VIEW_HOST (h, v) {
                const ViewMember *m = view_member_at(v, h->address);

                if (h->error && m && host_is_up(w, m))
                        is_needed = true;
        }
        if (!is_needed)
                return 0;

        r = work_sleep(w, USEC_PER_SEC);
        if (r < 0)
                return r;

        view_hosts_done(v);
        r = view_gather_hosts(w, remove_examination.detail, v);
        if (r < 0)
                return r;

        return view_align_hosts(w, remove_examination.detail, v, reterr);
}

static int check_hosts(Work *w, Examined *x, Error **reterr) {
        Host *target = work_old_member(w);
        const char *id;
        int r;

        r = query_live_hosts_again(w, &x->view, reterr);
        if (r < 0)
                return r;

        id = target->facts.cluster_id;
        if (id && !streq(id, w->roster.cluster_id)) {
                target->reach = REACH_LOST;
                work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, target,
                           "%s now belongs to another cluster (%s), so nothing is changed on it", target->address, id);
        }
        return leave_out_silent_hosts(w, &x->view, reterr);
}

const Examination remove_examination = {
        .moment = MOMENT_REMOVAL,
        .flags = EXAMINE_REPEATABLE | EXAMINE_NO_KEY,
        .choose_hosts = plan_members,
        .check_hosts = check_hosts,
};
