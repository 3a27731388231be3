/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "examine.h"

#include <assert.h>
#include <inttypes.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/names.h"
#include "choose-hosts.h"
#include "engine/cluster/data-check.h"
#include "engine/deferred-refusal.h"
#include "engine/forecast.h"
#include "engine/history/exchange.h"
#include "engine/history/view-history.h"
#include "engine/hosts.h"
#include "engine/last-login.h"
#include "engine/member-stop.h"
#include "engine/other-job.h"
#include "engine/recover/left-out.h"
#include "engine/retry.h"
#include "engine/roster-file.h"

static void examined_done(Examined *x) {
        view_done(&x->view);
        host_facts_done(&x->own);
}

static bool has_flag(const Work *w, ExamineFlags flags) {
        return w->plan->examination->flags & flags;
}

/* ---- this host ---- */

static int own_is_free(Work *w, void *userdata, Error **reterr) {
        HostFacts *own = userdata;
        int r;

        host_facts_done(own);
        r = describe_this_host(w, own, reterr);
        if (r < 0)
                return r;

        if (!w->transaction || has_flag(w, EXAMINE_MENDS | EXAMINE_THIS_HOST))
                return 1;
        return other_job_leaves_free(w, "this host", own, reterr);
}

/* A rescue asks no other host later on. Any other job compares the histories once it has the hosts' facts. */
static int align_this_host(Work *w, Examined *x, Error **reterr) {
        _cleanup_(history_state_done) HistoryState state = {};
        bool alone = has_flag(w, EXAMINE_THIS_HOST);

        (void) (history_state_load(HISTORY_STATE_PATH, &state, NULL) < 0);
        if (!w->transaction || (alone ? !w->request->kind->leaves_out : state.behind == 0))
                return 0;
        return exchange_for_job(w, NULL, /* all= */ alone, NULL, reterr);
}

static int gather_this_host(Work *w, Examined *x, Error **reterr) {
        int r;

        r = other_job_wait(w, own_is_free, &x->own, reterr);
        if (r < 0)
                return r;

        if (!has_flag(w, EXAMINE_THIS_HOST))
                return 0;
        view_add_own_facts(&x->view, &x->own);
        return 0;
}

/* ---- the members ---- */

int examine_open_etcd(Work *w, Examined *x, Error **reterr) {
        int r;

        r = work_seed_trust(w, &x->own, reterr);
        if (r < 0)
                return r;

        if (w->etcd) /* the examination is being repeated */
                return 0;
        return work_open_etcd(w, reterr);
}

int examine_list_members(Work *w, Examined *x, Error **reterr) {
        int r;

        r = examine_open_etcd(w, x, reterr);
        if (r < 0)
                return r;

        return view_list_members(w, &x->own, /* need_quorum= */ true, &x->view, reterr);
}

/* A copy of a member's machine has the keys and the root client of the original cluster. */
static int refuse_on_copy(Work *w, Examined *x, Error **reterr) {
        const EtcdMembers *list = x->view.cluster.list;
        const MemberIdentity *data = &x->own.identity;
        const Host *own = work_this_host(w), *original;
        char address[ADDRESS_MAX];
        uint16_t port;

        if (own && (own->number > 0 || own->joins > 0 || host_leaves(own)))
                return 0;
        if (address_from_url(x->own.config.initial_advertise_peer_urls ?: "", address, &port) < 0)
                return 0;
        if (has_flag(w, EXAMINE_THIS_HOST) && streq(x->own.unit.active_state, "active")) /* as behind a NAT */
                return 0;

        original = work_find_host(w, address);
        if (!original || original->this_host)
                original = work_find_member(w, data->member_id);
        if (original && !original->this_host && address_check(original->address) >= 0)
                return fail(reterr, -EUCLEAN,
                            "this host has the configuration or the data of the member %s, but not its address",
                            original->address,
                            advise_text("If it is a copy of that machine, make it a cluster of its own first, as "
                                        "dhetcd-history(7) describes"));

        if (list && data->cluster_id != 0 && data->cluster_id != list->cluster_id && !x->own.left_by &&
            streq(x->own.unit.unit_file_state, "enabled"))
                return fail(reterr, -EUCLEAN,
                            "this host's member belongs to cluster %" PRIx64
                            ", but the endpoints in " DH_ROOT_CLIENT_DIR " lead to cluster %" PRIx64,
                            data->cluster_id, list->cluster_id,
                            advise_text("Correct them, or start the job on a member of that cluster"));
        return 0;
}

static int connect_hosts(Work *w, Examined *x, Error **reterr) {
        int r;

        if (has_flag(w, EXAMINE_THIS_HOST))
                return 0;

        r = choose_this_host(w, &x->own, reterr);
        if (r < 0)
                return r;

        /* An early login may be discarded unused, and would then escape the limit on rejected logins. */
        if (work_patience(w) > 0)
                return 0;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                host_client_connect(h->client); /* ssh logs in while etcd is asked */
        return 0;
}

static int gather_members(Work *w, Examined *x, Error **reterr) {
        int r;

        view_set_job(&x->view, w);
        if (!has_flag(w, EXAMINE_MENDS)) {
                r = view_query_members(w, &x->view);
                if (r < 0)
                        return r;

                r = view_query_metrics(w, &x->view);
                if (r < 0)
                        return r;
        }

        forecast_learn(w, &x->view);
        return 0;
}

/* ---- the hosts ---- */

int examine_require_hosts(Work *w, Examined *x, Error **reterr) {
        FOREACH_VIEW_HOST (h, &x->view)
                if (h->error)
                        return fail(reterr, h->error_code, "%s", h->error);
        return 0;
}

/* A member that stays knows the cluster best, and this host's before any other. */
static int find_cluster_id(Work *w, Examined *x, Error **reterr) {
        const Host *first = roster_next(&w->roster, HOSTS_MEMBERS, NULL);
        const char *id = NULL;
        int r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (!host_leaves(h) && h->facts.cluster_id && (!id || h->this_host))
                        id = h->facts.cluster_id;
        id = id ?: x->own.cluster_id;
        if (!id && first)
                id = first->facts.cluster_id;
        if (id) {
                roster_set_cluster_id(&w->roster, id);
                return 0;
        }

        r = examine_require_hosts(w, x, reterr);
        if (r < 0)
                return r;

        return fail(reterr, -ENOENT, "%s: the link %s, which names the cluster, does not exist",
                    first ? first->address : "this host", DH_ETCD_LATEST);
}

static int gather_hosts(Work *w, Examined *x, Error **reterr) {
        int r;

        if (has_flag(w, EXAMINE_THIS_HOST))
                return 0;

        x->view.job.begins = true;
        r = view_gather_hosts(w, w->plan->examination->detail, &x->view);
        if (r < 0)
                return r;

        r = view_align_hosts(w, w->plan->examination->detail, &x->view, reterr);
        if (r < 0)
                return r;

        if (has_flag(w, EXAMINE_MENDS))
                return 0;

        r = find_cluster_id(w, x, reterr);
        if (r < 0)
                return r;

        view_set_job(&x->view, w);
        return 0;
}

int examine_refuse_early(Work *w, Examined *x, Error **reterr) {
        Moment moment = w->plan->examination->moment;
        int r;

        if (has_flag(w, EXAMINE_ALL_FINDINGS))
                return 0;

        r = judge_refusals(w, &x->view, moment, reterr);
        if (r < 0 && moment == MOMENT_PREFLIGHT && judge_refusals_are_isolated(w, &x->view, moment))
                return work_defer_refusal(w, r, reterr);
        return r;
}

/* These take the longest, so whatever else refuses the job does so first. */
static int gather_data_and_survey(Work *w, Examined *x, Error **reterr) {
        int r;

        if (has_flag(w, EXAMINE_MENDS))
                return 0;

        r = examine_refuse_early(w, x, reterr);
        if (r < 0)
                return r;

        r = view_compare_data(w, &x->view);
        if (r < 0)
                return r;

        if (has_flag(w, EXAMINE_THIS_HOST))
                return 0;
        return view_gather_survey(w, w->plan->examination->survey | SURVEY_INSTALLED_ETCD, &x->view);
}

static int gather_running_clients(Work *w, Examined *x, Error **reterr) {
        return view_loses_serving_member(&x->view) ? view_gather_deephaven(w, &x->view) : 0;
}

static int note_readiness(Work *w, Examined *x, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                h->unready = view_node_unready(&x->view, view_host(&x->view, h->address) ?: &(ViewHost){});
        return 0;
}

int examine_judge(Work *w, Examined *x, Error **reterr) {
        return judge(w, &x->view, w->plan->examination->moment, reterr);
}

/* The job's orders name this cluster. Without a member list, the data of a member or the history may tell its ID. */
static int identify_cluster(Work *w, Examined *x, Error **reterr) {
        _cleanup_(history_done) History history = {};
        uint64_t id = x->view.cluster.list ? x->view.cluster.list->cluster_id : 0;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (id == 0 && h->number > 0)
                        id = h->facts.identity.cluster_id;
        if (id == 0 && history_load(HISTORY_PATH, &history, NULL) >= 0 && history.last.etcd_cluster_id)
                id = etcd_id_from_text(history.last.etcd_cluster_id);

        w->roster.examined_cluster_id = id;
        return 0;
}

/* ---- the whole ---- */

/* "dhetcd report" includes these lines. They have no job ID, which keeps them out of the journal that people read.
 * After an early refusal, only this host's versions are known. */
static void log_versions(const Work *w, const Examined *x) {
        if (w->reporter.warnings) /* A probe writes nothing to the journal. */
                return;

        if (x->view.n_hosts == 0 && x->own.system)
                log_event(EVENT_REPORT_DETAIL, LOG_DEBUG, &(EventContext){}, "Versions on this host: %s",
                          x->own.system);

        FOREACH_VIEW_HOST (h, &x->view) {
                const ViewMember *m = view_member_at(&x->view, h->address);
                const char *etcd = m && member_answers(m) ? m->status.version : h->survey.etcd.version;

                if (host_facts_known(&h->facts))
                        log_event(EVENT_REPORT_DETAIL, LOG_DEBUG, &(EventContext){},
                                  "Versions on %s: %s, etcd %s, dhetcd %s", h->address,
                                  h->facts.system ?: "unknown system", SHORT(etcd ?: "unknown"),
                                  SHORT(h->facts.version ?: "unknown"));
        }
}

static int run_hook(Work *w, Examined *x, Error **reterr) {
        return w->lookup.hooks->examine(w, &x->view, reterr);
}

static int examine_once(Work *w, void *userdata, Error **reterr) {
        const Examination *kind = w->plan->examination;
        const ExamineStage stages[] = {
                align_this_host,
                gather_this_host,
                kind->list_members ?: examine_list_members,
                kind->choose_hosts ?: choose_all_members,
                refuse_on_copy,
                connect_hosts,
                gather_members,
                kind->check_members,
                gather_hosts,
                kind->check_hosts ?: examine_require_hosts,
                gather_data_and_survey,
                gather_running_clients,
                note_readiness,
                kind->judge ?: examine_judge,
                identify_cluster,
                kind->conclude,
                member_refuse_unit,
                member_refuse_upgrade,
                run_hook,
        };
        _cleanup_(examined_done) Examined x = {};

        if (w->roster.n_hosts > 0) /* An earlier attempt has failed. */
                roster_done(&w->roster);

        for (size_t i = 0; i < ELEMENTSOF(stages) && !w->needless; i++) {
                int r;

                if (!stages[i])
                        continue;

                r = stages[i](w, &x, reterr);
                if (r < 0) {
                        log_versions(w, &x);
                        return w->lookup.hooks->explain_refusal(w, &x.view, r, reterr);
                }
        }
        log_versions(w, &x);

        if (x.view.cluster.source == LIST_OF_QUORUM && !has_flag(w, EXAMINE_THIS_HOST))
                w->roster.examined = TAKE_PTR(x.view.cluster.list);
        return 0;
}

int examine_run(Work *w, Error **reterr) {
        assert(w->roster.n_hosts == 0);

        return work_wait_out(w, examine_once, /* userdata= */ NULL, reterr);
}

int examine_and_announce(Work *w, Error **reterr) {
        int r;

        r = examine_run(w, reterr);
        if (r < 0 || w->needless)
                return r;

        r = history_respect_unfinished(w, /* warn= */ true, reterr);
        if (r < 0)
                return r;

        last_login_warn(w);
        member_announce_dependents(w);
        left_out_announce(w);
        return 0;
}

int examine_apply(Work *w, Error **reterr) {
        int r;

        r = examine_and_announce(w, reterr);
        if (r < 0 || w->needless || !w->transaction)
                return r;

        r = w->lookup.hooks->note_baseline(w, reterr);
        if (r < 0)
                return r;

        if (w->roster.examined && !has_flag(w, EXAMINE_MENDS | EXAMINE_NO_KEY)) {
                r = data_remember(w, reterr);
                if (r < 0)
                        return r;
        }
        return work_save_plan(w, reterr);
}
