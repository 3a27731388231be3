/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Everything that can be known before anything is changed; it ends with the plan on disk. A mistake that is found here
 * costs nothing; found after the promotion of a second voter it could cost the quorum. */

#include "preflight.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/string-util.h"
#include "engine/deferred-refusal.h"
#include "engine/gather.h"
#include "engine/judge.h"
#include "engine/notes.h"
#include "engine/outline.h"
#include "engine/steps/trial.h"
#include "engine/window.h"
#include "engine/work.h"
#include "preflight-network.h"
#include "shared-settings.h"

/* An even number is allowed, and said plainly. */
static int check_parity(Work *w, Error **reterr) {
        size_t final = work_members_after(w);

        if (final % 2 == 1)
                return 0;
        if (w->config->require_odd || w->request->options.require_odd)
                return fail(reterr, -EINVAL, "the job would leave %zu members, and require-odd is set", final,
                            advise_text("Add one node more or one node fewer"));
        work_event(
                w, EVENT_EVEN_MEMBERS, LOG_WARNING, NULL,
                "The job leaves %zu members, an even number: the cluster tolerates no more failures than with %zu%s.",
                final, final - 1, final == 2 ? ", and stops if either of the two fails" : "");
        return 0;
}

/* A member that is dead is reported before the silence of its host. */
int preflight_check_members(Work *w, Examined *x, Error **reterr) {
        int r;

        r = examine_refuse_early(w, x, reterr);
        if (r < 0)
                return r;

        return work_defer_refusal(w, check_parity(w, reterr), reterr);
}

int preflight_check_hosts(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;
        int r;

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

        r = examine_refuse_early(w, x, reterr);
        if (r < 0)
                return r;

        r = preflight_check_network(w, reterr);
        if (r < 0)
                return r;

        outline_announce(w);
        return settings_announce(w, reterr);
}

static bool a_listener_was_missed(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (view_may_have_missed_listener(v, h))
                        return true;
        return false;
}

/* On a busy host the listener may have started too late, or ended too early. Without the logins, the second
 * survey is short enough to show whether the listener was running. */
int preflight_survey_again(Work *w, SurveyFlags flags, View *v) {
        return a_listener_was_missed(v) ? view_gather_survey(w, flags | SURVEY_KNOWN_LOGINS, v) : 0;
}

/* To "dhetcd setup" such nodes are no failure: the installer is their next step. */
static int note_nodes_without_etcd(Work *w, const View *v, Error **reterr) {
        _cleanup_strv_ char **nodes = NULL;

        if (!w->shows_plan || work_is_refused(w) || !judge_refuses_only_for(w, v, MOMENT_PREFLIGHT, "etcd-missing"))
                return 0;

        FOREACH_VIEW_HOST (h, v)
                if (view_node_lacks_etcd(h))
                        strv_append(&nodes, h->address);
        return NOTE(w, engine_notes, without_etcd, nodes, reterr);
}

static Error *advise_on_failed_trial(const Work *w, const Host *h, TrialFault fault) {
        return error_new("The job may have to restart this member",
                         advise_text("Correct " DH_ETCD_CONFIG
                                     " on %s, or the file that etcd reports. Do not restart etcd there until then",
                                     h->address));
}

static bool is_answering_member(const Work *w, const Host *h) {
        return host_is_member(h) && !h->member_down && host_facts_known(&h->facts);
}

/* A member can run for months with a config.yaml from which it cannot start, and a rollback would not bring it back.
 * Every member is tried, because only the generator shows whether restarts are needed, and that runs after the
 * installer has stopped Deephaven. */
int preflight_try_members(Work *w, Error **reterr) {
        static const Trial trial = {
                .wanted = is_answering_member,
                .start_only = true,
                .unlocked = true,
                .advice = advise_on_failed_trial,
        };

        /* The doctor previews schedules regularly, and should not start a trial each time. */
        if (!w->transaction && !w->shows_plan)
                return 0;

        work_progress(w, "testing in a private network that the members can start again");
        return trial_pass(w, &trial, reterr);
}

static int judge_addition(Work *w, Examined *x, Error **reterr) {
        int r;

        r = preflight_survey_again(w, add_examination.survey, &x->view);
        if (r < 0)
                return r;

        r = note_nodes_without_etcd(w, &x->view, reterr);
        if (r < 0)
                return r;

        r = work_defer_refusal(w, examine_judge(w, x, reterr), reterr);
        if (r < 0)
                return r;

        r = work_defer_refusal(w, preflight_try_members(w, reterr), reterr);
        if (r < 0)
                return r;

        /* The job that follows a plan has to pass preflight itself. */
        r = window_check(w, w->transaction ? "lock" : "preflight", reterr);
        return work_defer_refusal(w, r, reterr);
}

/* A scheduled replacement was approved for one member, and not for a successor at the same address. */
static int choose_approved_hosts(Work *w, Examined *x, Error **reterr) {
        const char *approved = w->request->options.old_id;
        const EtcdMember *old = approved ? etcd_members_find_address(x->view.cluster.list, w->request->old) : NULL;

        if (old && old->id != etcd_id_from_text(approved))
                return fail(reterr, -ESTALE, "member %s was to be replaced, but %s now has member %s", SHORT(approved),
                            w->request->old, ID_TEXT(old->id),
                            advise("To see whether that member needs replacing too, run", "dhetcd cluster"));

        return preflight_choose_hosts(w, x, reterr);
}

const Examination add_examination = {
        .moment = MOMENT_PREFLIGHT,
        .flags = EXAMINE_REPEATABLE,
        .detail = DETAIL_ADMIN,
        .survey = SURVEY_NEW_NODES,
        .choose_hosts = choose_approved_hosts,
        .check_members = preflight_check_members,
        .check_hosts = preflight_check_hosts,
        .judge = judge_addition,
};

void preflight_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "nothing is changed unless all checks pass";
}
