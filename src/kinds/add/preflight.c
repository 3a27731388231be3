/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Everything that can be known before anything is changed; it ends with the plan on disk. A mistake that is found here
 * costs nothing; found after the promotion of a second voter it could cost the quorum. */

#include "preflight.h"

#include "basic/error.h"
#include "engine/cluster/data-check.h"
#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/steps/steps.h"
#include "engine/window.h"
#include "shared-settings.h"

/* An even number is allowed, and said plainly. */
static int check_parity(Work *w, char **reterr) {
        size_t final = work_members_after(w);

        if (final % 2 == 1)
                return 0;
        if (w->request->require_odd)
                return fail(
                        reterr, -EINVAL,
                        "the job would leave %zu members, and require-odd is set. Add one node more or one node fewer",
                        final);
        work_event(
                w, EVENT_EVEN_MEMBERS, LOG_WARNING, NULL,
                "The job leaves %zu members, an even number: the cluster tolerates no more failures than with %zu%s.",
                final, final - 1, final == 2 ? ", and stops if either of the two fails" : "");
        return 0;
}

/* Unless all findings are wanted, the view is judged three times as it grows, so that a cause is reported without its
 * consequences: a member that is dead before the silence of its host, and a host that is off before its closed
 * ports. */
static int judge_so_far(Work *w, const View *v, bool all, char **reterr) {
        return all ? 0 : judge_refusals(w, v, MOMENT_PREFLIGHT, reterr);
}

static int examine_cluster(Work *w, View *v, bool all, char **reterr) {
        int r;

        r = view_query_members(w, v);
        if (r < 0)
                return r;

        r = view_query_metrics(w, v);
        if (r < 0)
                return r;

        view_set_job(v, w);
        r = judge_so_far(w, v, all, reterr);
        if (r < 0)
                return r;

        w->db_size = view_db_size(v);
        return check_parity(w, reterr);
}

static int find_cluster_id(Work *w, const HostFacts *own, char **reterr) {
        const Host *member = roster_next(&w->roster, HOSTS_MEMBERS, NULL);
        _cleanup_(host_facts_done) HostFacts facts = {};
        const char *id = own->cluster_id;

        if (!id) {
                int r = host_describe(member->client, CALL_TIMEOUT, &facts, reterr);

                if (r < 0)
                        return r;
                id = facts.cluster_id;
        }
        if (!id)
                return fail(reterr, -ENOENT, "%s: the link %s, which names the cluster, does not exist",
                            member->address, DH_ETCD_LATEST);

        w->roster.cluster_id = strdup(id);
        return w->roster.cluster_id ? 0 : -ENOMEM;
}

static int examine_hosts(Work *w, View *v, bool all, char **reterr) {
        int r;

        view_set_job(v, w);
        r = view_gather_hosts(w, DETAIL_ADMIN, v);
        if (r < 0)
                return r;

        /* The listener of another preflight may have had a port of the new node just now. */
        if (judge_refuses_only_for(w, v, MOMENT_PREFLIGHT, "port-in-use")) {
                r = work_sleep(w, USEC_PER_SEC);
                if (r < 0)
                        return r;

                view_hosts_done(v);
                r = view_gather_hosts(w, DETAIL_ADMIN, v);
                if (r < 0)
                        return r;
        }
        return judge_so_far(w, v, all, reterr);
}

static bool a_listener_refused(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                for (size_t i = 0; i < h->survey.n_peers; i++)
                        if (h->survey.peers[i].refused)
                                return true;
        return false;
}

/* On a busy host the listener may have started too late, or ended too early. */
static int survey_again_if_refused(Work *w, SurveyFlags flags, View *v) {
        if (a_listener_refused(v) && judge_refuses_only_for(w, v, MOMENT_PREFLIGHT, "node-unreachable"))
                return view_gather_survey(w, flags, v);
        return 0;
}

int preflight_survey(Work *w, SurveyFlags flags, View *v) {
        int r;

        r = view_gather_survey(w, flags, v);
        if (r < 0)
                return r;

        return survey_again_if_refused(w, flags, v);
}

static int gather(Work *w, View *v, bool all, char **reterr) {
        SurveyFlags flags = SURVEY_NEW_NODES | (all ? SURVEY_LINK_SPEED : 0);
        _cleanup_(host_facts_done) HostFacts own = {};
        int r;

        r = preflight_open(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_list_members(w, &own, /* need_quorum= */ true, v, reterr);
        if (r < 0)
                return r;

        r = preflight_plan_roster(w, &own, v, reterr);
        if (r < 0 || w->present)
                return r;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                host_client_connect(h->client); /* ssh logs in while etcd is checked */

        r = examine_cluster(w, v, all, reterr);
        if (r < 0)
                return r;

        r = find_cluster_id(w, &own, reterr);
        if (r < 0)
                return r;

        r = examine_hosts(w, v, all, reterr);
        if (r < 0)
                return r;

        r = settings_announce(w, reterr);
        if (r < 0)
                return r;

        r = view_gather_survey_and_data(w, flags, v);
        if (r < 0)
                return r;

        return survey_again_if_refused(w, flags, v);
}

int preflight_gather_all(Work *w, View *v, char **reterr) {
        return gather(w, v, /* all= */ true, reterr);
}

int preflight_probe(Work *w, char **reterr) {
        _cleanup_(view_done) View v = {};
        int r;

        r = gather(w, &v, /* all= */ false, reterr);
        if (r < 0 || w->present)
                return r;

        r = judge(w, &v, MOMENT_PREFLIGHT, reterr);
        if (r < 0)
                return r;

        return window_check(w, step_lock.name, reterr);
}

static int preflight_apply(void *world, char **reterr) {
        Work *w = world;
        int r;

        r = preflight_probe(w, reterr);
        if (r < 0 || w->present)
                return r;

        r = data_remember(w, reterr);
        if (r < 0)
                return r;

        return work_save_plan(w, reterr);
}

static void preflight_foresee(void *world, StepForecast *f) {
        f->seconds = 2;
        f->why = "nothing is changed unless all checks pass";
}

const Step step_preflight = {
        .name = "preflight",
        .title = "Checking the cluster and every host",
        .asks = CHANGES_THIS_HOST | CHANGES_MEMBERS | CHANGES_NEW,
        .foresee = preflight_foresee,
        .refuses = true,
        .apply = preflight_apply,
};
