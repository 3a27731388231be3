/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "all-members.h"

#include <inttypes.h>

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/data-check.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "kinds/add/preflight.h"
#include "steps.h"
#include "verify.h"

static int by_name(const void *a, const void *b) {
        return strverscmp(((const ViewMember *) a)->name, ((const ViewMember *) b)->name);
}

static int plan_member(Work *w, const ViewMember *m, char **reterr) {
        Host *h;

        if (m->learner || !m->endpoint)
                return fail(reterr, -EBUSY, "member %" PRIx64 " %s; see: dhetcd doctor", m->id,
                            m->learner ? "is a learner" : "has never started");
        if (!member_address(m) || !m->peer_url)
                return fail(reterr, -EUCLEAN, "member '%s' has no URL with an address, which ssh needs", m->name);

        return work_add_host(w, m->address, m->name, (unsigned) w->roster.n_hosts + 1, m->peer_url, m->endpoint, m->id,
                             &h);
}

/* The members are added in the order in which all jobs lock them. */
int all_members_plan(Work *w, const HostFacts *own, const View *v, char **reterr) {
        size_t n = v->cluster.n_members;
        _cleanup_free_ ViewMember *sorted = calloc(n, sizeof(ViewMember));

        if (!sorted)
                return -ENOMEM;
        memcpy(sorted, v->cluster.members, n * sizeof(ViewMember));
        qsort(sorted, n, sizeof(ViewMember), by_name);

        for (size_t i = 0; i < n; i++) {
                int r = plan_member(w, sorted + i, reterr);

                if (r < 0)
                        return r;
        }
        return preflight_complete_roster(w, own, reterr);
}

int all_members_describe(Work *w, View *v, char **reterr) {
        const Host *first = roster_next(&w->roster, HOSTS_MEMBERS, NULL);
        int r;

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        if (r < 0)
                return r;

        FOREACH_VIEW_HOST (h, v)
                if (h->error)
                        return fail(reterr, h->error_code, "%s", h->error);

        if (!first || !first->facts.cluster_id)
                return fail(reterr, -ENOENT, "%s: the link %s, which names the cluster, does not exist",
                            first ? first->address : "this host", DH_ETCD_LATEST);

        w->roster.cluster_id = strdup(first->facts.cluster_id);
        return w->roster.cluster_id ? 0 : -ENOMEM;
}

int all_members_judge(Work *w, View *v, char **reterr) {
        int r;

        view_set_job(v, w);
        r = judge_refusals(w, v, MOMENT_MAINTENANCE, reterr);
        if (r < 0)
                return r;

        r = view_gather_survey_and_data(w, 0, v);
        if (r < 0)
                return r;

        w->db_size = view_db_size(v);
        return judge(w, v, MOMENT_MAINTENANCE, reterr);
}

int note_summary(Work *w, char **reterr, const char *format, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        if (!w->transaction)
                return 0;

        va_start(ap, format);
        text = format_args(format, ap);
        va_end(ap);
        return txn_remember(w->transaction, "summary", json_string(text), reterr);
}

/* ---- the steps ---- */

/* A cluster whose certificates have expired gives no member list, and the roster has no member IDs then. */
static int check_as_planned(Work *w, void *userdata, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        int r;

        if (w->roster.hosts[0].member_id == 0)
                return 0;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;

        return cluster_check_members(w, members, /* with_new= */ false, reterr);
}

/* Another job's lock is not waited for: what was found before that job would be out of date. */
static int lock_members_apply(void *world, char **reterr) {
        Work *w = world;
        int r;

        r = lock_hosts(w, /* timeout= */ 0, reterr);
        if (r < 0)
                return r;

        r = cluster_persist(w, check_as_planned, NULL, reterr);
        if (r < 0)
                return r;

        return on_hosts(w, NULL, snapshot_host, reterr);
}

const Step step_lock_members = {
        .name = "lock",
        .title = "Locking every host for this job, and saving its configuration",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .undoes = "every host is restored to its first snapshot, and unlocked",
        .refuses = true,
        .locks_all = true,
        .apply = lock_members_apply,
};

static int verify_members_apply(void *world, char **reterr) {
        int r;

        r = data_check(world, reterr);
        if (r < 0)
                return r;

        return verify_outcome(world, MOMENT_MAINTAINED, reterr);
}

const Step step_verify_members = {
        .name = "verify",
        .title = "Verifying members, data and clients",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS,
        .apply = verify_members_apply,
};
