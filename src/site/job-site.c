/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-site.h"

#include "basic/advice.h"
#include "cnf-status.h"
#include "deephaven/downgrade.h"
#include "effects.h"
#include "engine/aftermath.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "engine/notes.h"
#include "engine/steps/nodes.h"
#include "guidance/job-command.h"
#include "inspect/installation.h"
#include "inspect/site-facts.h"
#include "member-query.h"
#include "state.h"

#define SEE_MANUAL_REPLACEMENT "see \"Replacing a member step by step\" in runbook.md"

void job_site_done(JobSite *site) {
        installer_run_done(&site->run);
        pool_free(site->pool);
}

static int match_cnf(const SiteFacts *site, const ClusterCnf *cnf, void *work, CnfDifference *ret) {
        return work_match_cnf(work, cnf, site->members, ret);
}

static bool member_is_down(const char *address, void *work) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};

        if (cluster_query_status(work, &cluster) < 0 || !streq(cluster.list, "quorum"))
                return false;

        FOREACH_ITEM (member, &cluster, members)
                if (streq(member->address, address))
                        return member_is_seen_down(work, member);
        return false;
}

/* The history counts a dead member's host as unreachable until that host has got the job's entry. */
static void forget_as_gone(SiteFacts *facts, const char *address, Pool **pool) {
        _cleanup_strv_ char **others = NULL;

        STRV_FOREACH (host, facts->gone)
                if (!streq(*host, address))
                        strv_append(&others, *host);
        facts->gone = pool_texts(pool, others);
}

static void gather(Work *w, bool unfinished, JobSite *site) {
        _cleanup_(membership_record_done) MembershipRecord removed = {};
        const SiteQueries queries = { match_cnf, member_is_down, w, &removed };

        nodes_removed_by_jobs(&removed);

        site_gather(&site->facts, unfinished ? &site->run : NULL, &queries, &site->pool);
        if (NOTES(w, engine_notes).dead_host_answers)
                forget_as_gone(&site->facts, w->request->old, &site->pool);

        if (!unfinished || w->request->kind->runs_installer)
                site->facts.options = w->request->options;
        if (unfinished)
                site->facts.options.expect = site->run.options.expect;

        /* The advice is for whoever has requested this job, rather than the one that ran the installer. */
        site->facts.options.scheduled_for = w->request->options.scheduled_for;
        site->facts.options.timer = w->request->options.timer;
}

/* ---- refusals ---- */

void job_site_gather_with(Work *w, char *const *members, const char *dir, JobSite *ret) {
        *ret = (JobSite){ .facts = { .members = members, .dir = dir } };
        gather(w, installation_is_unfinished(&ret->run), ret);
}

static bool needs_installer(const Work *w, const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (h->role == ROLE_JOINING && host_facts_known(&h->facts))
                        return !host_has_deephaven(&h->facts) ||
                               judge_refuses_only_for(w, v, MOMENT_PREFLIGHT, "etcd-missing");
        return false;
}

/* Returns the roles that the site would lose with the old member's host. It loses none if that host answers. */
static char *const *find_lost_roles(Work *w, const SiteFacts *site) {
        char *const *roles = cnf_host(&site->edited, w->request->old).other_roles;
        _cleanup_(host_facts_done) HostFacts facts = {};

        if (strv_length(roles) == 0 || host_is_member(work_old_member(w)))
                return NULL;
        return describe_address(w, w->request->old, &facts) == 0 ? roles : NULL;
}

static Advice *advise_replacement_with_installer(Work *w, const SiteFacts *site) {
        JobCommand command = { KIND_REPLACE_INSTALL, w->request->options, w->request->nodes };
        const char *old = w->request->old;
        _cleanup_free_ char *roles = NULL;
        char *const *lost;

        if (!site->dir || !site->edited.known)
                return advise_text(
                        "To install the new node too, repeat the command with --installer-dir= on the member "
                        "that has the Deephaven installer. If no member has it, " SEE_MANUAL_REPLACEMENT);

        command.options.installer_dir = site->dir;
        if (streq(old, w->request->nodes[0]))
                return advise_removal_then_growth(old, &command.options, command.nodes);
        if (strv_contains(cnf_host(&site->edited, old).other_roles, "INFRA"))
                return advise_text("%s is the infrastructure node. To install the new node, " SEE_MANUAL_REPLACEMENT,
                                   old);

        lost = find_lost_roles(w, site);
        if (!lost)
                return advise_job(/* host= */ NULL, "To install the new node too, which may stop Deephaven, run",
                                  &command);

        roles = strv_join(lost, ", ");
        command.options.all_roles = true;
        return advise_job(
                /* host= */ NULL,
                PURPOSE("The installer can prepare the new node, but may stop Deephaven. If %s is permanently "
                        "lost, and the site can do without its other roles (%s), run",
                        old, roles),
                &command);
}

void job_site_advise_replacement(Work *w, const View *v, Error **refusal) {
        _cleanup_(job_site_done) JobSite site = {};
        _cleanup_strv_ char **members = NULL;

        if (!refusal || !*refusal || w->request->kind->runs_installer)
                return;
        if (!w->request->old || !work_old_member(w) || !needs_installer(w, v))
                return;
        if (member_addresses(w, &members) < 0)
                return;
        job_site_gather_with(w, members, /* dir= */ NULL, &site);

        (void) fail(refusal, -ENOENT, "%s", *refusal, advise_replacement_with_installer(w, &site.facts));
}

/* ---- summaries ---- */

/* The job has updated the client files of its own hosts, but not those of the other nodes. */
static void find_outdated_hosts(const Work *w, JobSite *site) {
        _cleanup_strv_ char **outside = NULL, **hosts = NULL;

        (void) (list_nodes_outside_job(w, &outside) < 0);

        STRV_FOREACH (host, outside)
                if (!strv_contains(site->facts.gone, *host))
                        strv_append(&hosts, *host);
        if (!hosts)
                return;

        site->facts.outdated = pool_texts(&site->pool, hosts);
}

/* After a takeover, the installer and the record of its run are on the job's former host. */
static bool find_unfinished_run(Work *w, const InstallerEffects *job, JobSite *site) {
        bool interrupted = job->installer_dir && job->installer_began && !job->installer_ran;

        if (!NOTES(w, install_notes).deephaven_before)
                return false;
        if (!w->taken_over_from || !interrupted || txn_is_reverted(w->transaction))
                return installation_is_unfinished(&site->run);

        site->run = (InstallerRun){
                .job = w->job,
                .dir = job->installer_dir,
                .nodes = w->request->named,
                .options = w->request->options,
        };
        site->facts.dir_host = w->taken_over_from;
        return true;
}

static void add_members(Work *w, JobSite *site) {
        char **members = NULL;

        if (member_addresses(w, &members) < 0 || !members)
                return;

        site->facts.members = pool_take_strv(&site->pool, members);
}

static bool follows_failed_replacement(JobSite *site) {
        SiteFacts facts = {};

        site_read_history(&facts, /* run= */ NULL, &site->pool);
        return facts.successor;
}

void job_site_gather(Work *w, TxnState state, bool complete, JobSite *ret) {
        const InstallerEffects job = installer_effects(w);
        const Aftermath aftermath = job_aftermath(w);
        bool back = txn_is_back(w->transaction), unfinished, affected;
        bool not_added = job_adds_members(w->request->kind) && back && !work_is_reverted(w);
        const TakeoverNote *takeover = NOTES(w, job_notes).takeover;
        bool removed_elsewhere = takeover && takeover->by && not_added && aftermath.changed_members;
        SiteFacts *facts = &ret->facts;

        *ret = (JobSite){};
        unfinished = find_unfinished_run(w, &job, ret);

        /* A job that another job or host has ended no longer knows what became of its change. */
        affected = (complete || removed_elsewhere || w->request->kind->runs_installer) && state != TXN_STUCK &&
                   (aftermath.changed_members || job.edited_cnf || job.installer_awaits_nodes ||
                    aftermath.restored_backup);
        if (!affected && !unfinished && !(not_added && complete && follows_failed_replacement(ret)))
                return;

        if (state != TXN_STUCK)
                add_members(w, ret);
        if (job.installer_ran && !unfinished)
                return;

        facts->after_job = true;
        facts->deephaven = deephaven_state_after_job(NOTES(w, job_notes).deephaven);
        facts->members_changed = affected && aftermath.changed_members;
        facts->edited_by_job = job.edited_cnf && !job.installer_began && not_added;
        facts->dir = pool_take(&ret->pool, installer_dir_unless_older(copy_or_null(job.installer_dir)));
        if (not_added && (unfinished || facts->edited_by_job))
                facts->requested = w->request->nodes;

        gather(w, unfinished, ret);

        /* This host has updated its files on its return, but the rollback has left the dead member in the others. */
        if (removed_elsewhere)
                facts->needs_repair = true;

        /* The operator has chosen other nodes since that replacement. */
        if (not_added && facts->successor &&
            (strv_length(w->request->nodes) != 1 || !streq(w->request->nodes[0], facts->successor)))
                facts->successor = NULL;

        ret->relevant = affected || unfinished || facts->successor;
        if (!facts->members || !facts->members_changed)
                return;
        find_outdated_hosts(w, ret);
}
