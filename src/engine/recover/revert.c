/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Rolling back an addition that has succeeded: its undo does it, once this has made sure that they would undo
 * nothing but what the addition itself did. */

#include "revert.h"

#include "basic/advice.h"
#include "basic/failpoint.h"
#include "engine/cluster/cluster.h"
#include "engine/forecast.h"
#include "engine/gather.h"
#include "engine/history/job-entry.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "engine/retry.h"
#include "engine/steps/lock.h"
#include "engine/steps/steps.h"
#include "later-job.h"
#include "undo-job.h"

#define EFFECTS_MAX 3U       /* in one refusal */
#define DIFFERENCES_SHOWN 3U /* of one host */

static Advice *advise_removals(const Work *w) {
        _cleanup_free_ char *removals = strv_join(w->request->nodes, " && dhetcd remove ");

        return advise("To shrink the cluster and keep the current files, run", "dhetcd remove " SHELL_TEXT, removals);
}

static Error *describe_changes(const char *address, char *const *differences) {
        _cleanup_strv_ char **shown = NULL;
        _cleanup_free_ char *list = NULL;

        STRV_FOREACH (difference, differences)
                if (strv_length(shown) < DIFFERENCES_SHOWN)
                        strv_append(&shown, *difference);

        list = strv_join(shown, "; ");
        return error_new("%s has changed since the nodes were added: %s%s", address, list,
                         strv_length(differences) > DIFFERENCES_SHOWN ? "; and more" : "");
}

/* Marks the hosts that have changed since the job. *ret_changes gets a cause for each of them. */
static int find_changed_hosts(Work *w, View *v, Error **ret_changes, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_strv_ char **differences = NULL;
                _cleanup_free_ Error *cause = NULL;
                int r;

                r = host_compare(h->client, w->job, step_unlock.name, CALL_TIMEOUT, &differences, reterr);
                if (r < 0)
                        return r;

                view_host(v, h->address)->changed = differences;
                if (!differences)
                        continue;

                cause = describe_changes(h->address, differences);
                (void) fail_also(ret_changes, *ret_changes ? -EUCLEAN : 0, -EUCLEAN, cause);
        }
        return 0;
}

static int gather_present(Work *w, View *v, Error **reterr) {
        int r;

        view_set_job(v, w);
        r = view_gather_members(w, v, reterr);
        if (r < 0)
                return r;

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        if (r < 0)
                return r;

        r = judge_obstacles(w, v, MOMENT_ROLLBACK, reterr);
        if (r < 0)
                return r;

        r = view_compare_data(w, v);
        if (r < 0)
                return r;

        return view_gather_survey(w, 0, v);
}

/* The findings' own commands are left out: they would mend a damage that is not there yet. */
static int refuse_harm(const Work *w, const Findings *findings, Error **reterr) {
        _cleanup_free_ Error *effects = NULL;
        unsigned n = 0;

        for (const Finding *f = findings->first; f && n < EFFECTS_MAX; f = f->next) {
                if (!finding_refuses(f, MOMENT_ROLLBACK))
                        continue;

                (void) fail(&effects, -EUCLEAN, "%s%s%s: %s", effects, n > 0 ? "; " : "", f->host ?: "the cluster",
                            f->evidence);
                n++;
        }
        if (!effects)
                return 0;

        return fail(reterr, -EUCLEAN, "the checks would fail with the files that the rollback restores: %s%s", effects,
                    later_job_remark(w, (char[LATER_JOB_SIZE]){ 0 }), advise_removals(w));
}

/* A fault that exists now, or existed before the addition, is not the rollback's. Both go into the new baseline. */
static int check_after_undo(Work *w, View *v, json_t **ret_baseline, Error **reterr) {
        _cleanup_(findings_done) Findings present = {}, later = {};
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;
        int r;

        checks_run(v, MOMENT_ROLLBACK, /* baseline= */ NULL, &present);
        json_object_update(present.baseline, w->roster.baseline);

        work_inspected_hosts(w, HOSTS_PRESENT, &pool, &hosts);

        r = inspect_after_undo(&hosts, w->job, v);
        if (r < 0)
                return r;

        checks_run(v, MOMENT_ROLLBACK, present.baseline, &later);

        r = refuse_harm(w, &later, reterr);
        if (r < 0)
                return r;

        *ret_baseline = TAKE_PTR(present.baseline);
        return 0;
}

/* A later job may have brought a CA that the addition did not know. */
static int trust_present_authorities(Work *w, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r = host_describe(work_this_host(w)->client, CALL_TIMEOUT, &facts, reterr);

        return r < 0 ? r : work_seed_trust(w, &facts, reterr);
}

static int check_members(Work *w, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = trust_present_authorities(w, reterr);
        if (r < 0)
                return r;

        r = cluster_members(w, &members, reterr);
        if (r < 0)
                return r;

        if (cluster_check_members(w, members, /* with_new= */ true, &why) < 0)
                return later_job_explain(w, CAUSE(why, -EUCLEAN), members, reterr);

        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                r = cluster_wait_caught_up(w, h, CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int check_revertible(Work *w, bool force, Error **reterr) {
        _cleanup_json_ json_t *baseline = NULL;
        _cleanup_free_ Error *changes = NULL, *why = NULL;
        _cleanup_(view_done) View v = {};
        int r;

        r = check_members(w, reterr);
        if (r < 0)
                return r;

        r = gather_present(w, &v, reterr);
        if (r < 0)
                return r;

        r = find_changed_hosts(w, &v, &changes, reterr);
        if (r < 0)
                return r;

        r = check_after_undo(w, &v, &baseline, reterr);
        if (r < 0)
                return r;

        r = w->lookup.hooks->check_revert(w, &v, &why);
        if (r == -ECANCELED)
                return r;
        if (r < 0)
                return fail(reterr, r, "%s", CAUSE(why, r), advise_removals(w));

        /* This comes last, so that --force is advised only where it would be accepted. */
        if (changes && !force)
                return fail(reterr, -EUCLEAN, "%s%s", changes, later_job_remark(w, (char[LATER_JOB_SIZE]){ 0 }),
                            advise_removals(w),
                            advise("Or, to roll back all files of the job except those whose content has changed",
                                   "dhetcd rollback --force %s", w->job));

        forecast_learn(w, &v);
        forecast_warn_of_removal(w);

        json_decref(w->roster.baseline);
        w->roster.baseline = TAKE_PTR(baseline);
        return 0;
}

static int try_release(Work *w, void *userdata, Error **reterr) {
        int *result = userdata;

        *result = release_hosts(w, reterr);
        return *result == -ESTALE ? -ESTALE : *result >= 0;
}

static int insist_on_release(Work *w, const TxnLimits *limits, Error **reterr) {
        const Poll poll = { now_boot() + limits->recover_usec, limits->pause_usec, .reports = true };
        int result, r;

        work_no_cancel(w);
        r = work_poll(w, &poll, try_release, &result, reterr);
        if (r > 0)
                return 0;
        if (r == -ESHUTDOWN)
                return fail(reterr, r, "this host is shutting down; the hosts are unlocked after the next boot");
        return fail_prefix(reterr, result, "nothing was rolled back, but a host is still locked");
}

int work_end_revert_check(Work *w, const TxnLimits *limits, const Error *why, Error **reterr) {
        _cleanup_free_ Error *release_error = NULL;
        int r = insist_on_release(w, limits, &release_error);

        if (r == -ESHUTDOWN || r == -ESTALE)
                return fail_with(reterr, r, release_error);
        if (r < 0)
                return txn_end(w->transaction, TXN_STUCK, CAUSE(release_error, r), reterr);
        return txn_refuse_revert(w->transaction, why, reterr);
}

int work_recover_revert_check(Work *w, const TxnLimits *limits, Error **reterr) {
        int r = work_end_revert_check(
                w, limits, PLAIN("the worker exited while it was checking whether the job can be rolled back"), reterr);

        return r != 0 ? r : TXN_SUCCEEDED;
}

/* The rollback builds on the last entry, not on the one that the job built on. */
static int lock_and_check(Work *w, bool force, Error **reterr) {
        int r;

        work_set_entry(w, NULL);

        r = lock_hosts(w, w->request->wait_timeout, reterr);
        FAILPOINT("revert", "probe", "locked");
        if (r < 0)
                return r;

        r = history_join(w, reterr);
        if (r < 0)
                return r;

        r = later_job_refuse(w, reterr);
        if (r < 0)
                return r;

        return check_revertible(w, force, reterr);
}

int work_check_revert(Work *w, bool force, Error **reterr) {
        int r;

        r = txn_begin_revert_check(w->transaction, reterr);
        if (r < 0)
                return r;

        FAILPOINT("revert", "probe", "begun");
        w->revert = REVERT_CHECKING;
        r = lock_and_check(w, force, reterr);
        FAILPOINT("revert", "probe", "done");
        if (r < 0)
                return r;

        r = w->lookup.hooks->note_baseline(w, reterr);
        if (r < 0)
                return r;

        w->revert = REVERT_GOES; /* whoever takes the job over from here on rolls it back as well */
        return distribute_plan(w, reterr);
}

#if DHETCD_FAILPOINTS
void revert_failpoints(FILE *out) {
        fprintf(out, "revert.probe.begun\nrevert.probe.locked\nrevert.probe.done\n");
}
#endif
