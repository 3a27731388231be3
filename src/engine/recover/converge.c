/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "converge.h"

#include "basic/error.h"
#include "disk/origin.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "engine/member-stop.h"
#include "engine/steps/finish.h"
#include "engine/steps/nodes.h"
#include "engine/steps/steps.h"

#define STEP_LEFT_OUT "left-out"

/* Returns 1 if the job has locked the host, else 0. */
static int is_locked_by(Work *w, Host *h, const char *job, char **reterr) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};
        int r;

        r = host_recall(h->client, w->job, CALL_TIMEOUT, &records, reterr);
        if (r < 0)
                return r;
        return job && streq(records.lock.job, job);
}

int host_converge_forward(Work *w, Host *h, char **reterr) {
        const Plan *plan = w->plan;
        int r;

        r = is_locked_by(w, h, w->job, reterr);
        if (r <= 0)
                return r;

        if (plan->finish_host)
                r = plan->finish_host(w, h, reterr);
        else if (work_step(w, &step_finish, 0))
                r = finish_host(w, h, /* trial= */ NULL, reterr);
        if (r < 0)
                return r;

        return 1;
}

static int converge_back(Work *w, Host *h, char **reterr) {
        int r;

        r = is_locked_by(w, h, w->job, reterr);
        if (r <= 0)
                return r;

        r = host_undo(h->client, w->job, w->config->step_timeout_usec, reterr);
        if (r < 0)
                return r;

        return 1;
}

/* ---- a member that has left ---- */

static bool is_in_member_list(const EtcdMembers *members, const char *peer_urls) {
        _cleanup_free_ char *copy = strdup(peer_urls ?: "");
        char *rest = copy, *url;

        while ((url = strsep(&rest, ",")))
                if (etcd_members_find_peer(members, url))
                        return true;
        return false;
}

/* A host that was rescued or restored later than this job was asked for has the current cluster. */
static bool has_later_origin(const HostFacts *facts) {
        _cleanup_(data_origin_done) DataOrigin own = {};

        return data_origin_find(&own) && facts->origin.usec > own.usec;
}

/* Returns 1 if the host is as the member left it; 0 if it serves another cluster by now, or was added again. */
static int is_removed(Work *w, Host *h, char **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_describe(h->client, CALL_TIMEOUT, &facts, reterr);
        if (r < 0)
                return r;
        if (!streq(facts.cluster_id, w->roster.cluster_id) || has_later_origin(&facts))
                return 0;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;
        return !is_in_member_list(members, h->peer_url) &&
               !is_in_member_list(members, facts.config.initial_advertise_peer_urls);
}

/* The clients on a host that was left out would find nobody, or the other members that were left out. */
static int redirect_clients(Work *w, Host *h, char **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        int r;

        r = nodes_membership(w, NODES_REHEARSAL, &membership);
        if (r < 0)
                return r;

        r = host_configure(h->client, w->job, STEP_LEFT_OUT, &(ConfigureRequest){ .membership = &membership },
                           CALL_TIMEOUT, reterr);
        if (r < 0)
                return r;

        /* An earlier job may have blocked its start. */
        return host_restore(h->client, w->job, STEP_LEFT_OUT, &(RestoreRequest){ .action = "unblock" },
                            w->config->step_timeout_usec, reterr);
}

static int stop_removed(Work *w, Host *h, char **reterr) {
        int r;

        r = member_retire(w, h, reterr);
        if (r < 0 || !w->request->kind->leaves_out)
                return r;
        return redirect_clients(w, h, reterr);
}

/* The host is checked once more when nobody else can add it. A stuck job that has ended with this one may hold its lock
 * still, also where there is nothing to stop. */
static int converge_left(Work *w, Host *h, Converged *ret, char **reterr) {
        _cleanup_json_ json_t *plan = NULL;
        int r, removed, locked;

        removed = is_removed(w, h, reterr);
        if (removed < 0)
                return removed;
        locked = is_locked_by(w, h, w->request->ends_job, reterr);
        if (locked == 0)
                locked = is_locked_by(w, h, w->job, reterr);
        if (locked < 0)
                return locked;
        if (!removed && !locked)
                return 0;

        r = work_portable_plan(w, &plan, reterr);
        if (r < 0)
                return r;
        r = lock_for_job(w, h, (LockRequest){ .plan = plan, .reopen = true, .instead_of = w->request->ends_job },
                         reterr);
        if (r < 0)
                return r;

        removed = is_removed(w, h, reterr);
        if (removed < 0)
                return removed;
        if (removed) {
                r = stop_removed(w, h, reterr);
                if (r < 0)
                        return r;
                *ret = CONVERGED_STOPPED;
        }
        return host_unlock(h->client, w->job, "succeeded", CALL_TIMEOUT, reterr);
}

int host_converge(Work *w, Host *h, JobEnd end, Converged *ret, char **reterr) {
        int r;

        *ret = CONVERGED_NOTHING;
        if (host_leaves(h) && !h->this_host)
                return converge_left(w, h, ret, reterr);

        if (end == END_BACK)
                r = converge_back(w, h, reterr);
        else
                r = host_converge_forward(w, h, reterr);
        if (r < 0 || (r == 0 && !h->this_host)) /* the job's own host records the outcome in any case */
                return r;

        *ret = CONVERGED_SAME;
        return host_unlock(h->client, w->job, end == END_BACK ? "rolled-back" : "succeeded", CALL_TIMEOUT, reterr);
}
