/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-site.h"

#include "aftermath.h"
#include "cnf-status.h"
#include "deephaven/downgrade.h"
#include "inspect/installation.h"
#include "inspect/site-facts.h"
#include "notes.h"

void job_site_done(JobSite *site) {
        installer_run_done(&site->run);
        pool_free(site->pool);
}

/* ---- cluster.cnf ---- */

/* The job has updated the client files of its own hosts, but not those of the other nodes. */
static int find_outdated_hosts(const Work *w, JobSite *site) {
        _cleanup_strv_ char **outside = NULL, **hosts = NULL;

        if (list_nodes_outside_job(w, &outside) == -ENOMEM)
                return -ENOMEM;

        STRV_FOREACH (host, outside)
                if (!strv_contains(site->facts.gone, *host) && strv_append(&hosts, *host) < 0)
                        return -ENOMEM;
        if (!hosts)
                return 0;

        site->facts.outdated = pool_texts(&site->pool, hosts);
        return site->facts.outdated ? 0 : -ENOMEM;
}

/* A file that cannot be read stays unknown. */
static int compare_files(Work *w, JobSite *site) {
        _cleanup_free_ char *path = NULL;
        SiteFacts *facts = &site->facts;

        if (work_match_cnf_at(w, CNF_INSTALLED, facts->members, &facts->installed) == -ENOMEM)
                return -ENOMEM;
        if (facts->members_changed && find_outdated_hosts(w, site) < 0)
                return -ENOMEM;
        if (!facts->dir || facts->dir_host)
                return 0;

        path = format("%s/" CNF_FILE, facts->dir);
        if (!path || work_match_cnf_at(w, path, facts->members, &facts->edited) == -ENOMEM)
                return -ENOMEM;

        site_add_scripts(facts, &site->pool);
        if (cnf_replaces_dead_member(w, &facts->edited))
                facts->silent = facts->edited.missing;
        return 0;
}

/* ---- the installation ---- */

/* After a takeover, the installer and the record of its run are on the job's former host. */
static bool find_unfinished_run(Work *w, const Aftermath *job, JobSite *site) {
        bool interrupted = job->installer_dir && job->installer_began && !job->installer_ran;

        if (!NOTES(w, engine_notes).deephaven_before)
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

static int add_members(Work *w, JobSite *site) {
        char **members = NULL;

        if (member_addresses(w, &members) < 0 || !members)
                return 0;

        site->facts.members = pool_take_strv(&site->pool, members);
        return site->facts.members ? 0 : -ENOMEM;
}

static int add_installation(Work *w, const Aftermath *job, bool unfinished, JobSite *site) {
        SiteFacts *facts = &site->facts;
        int r;

        facts->dir = pool_take(&site->pool, installer_dir_unless_older(copy_or_null(job->installer_dir)));
        if (unfinished) {
                r = site_add_run(facts, &site->run, &site->pool);
                if (r < 0)
                        return r;
        }
        if (!facts->dir)
                facts->dir = pool_take(&site->pool, find_installer_dir());
        if (!unfinished || w->request->kind->runs_installer)
                facts->options = w->request->options;

        return site_add_former_members(facts, &site->pool);
}

int job_site_gather(Work *w, TxnState state, bool complete, JobSite *ret) {
        const Aftermath job = job_aftermath(w);
        bool back = txn_is_back(w->transaction), unfinished, affected;
        int r;

        *ret = (JobSite){};
        unfinished = find_unfinished_run(w, &job, ret);

        /* A job that another job or host has ended no longer knows what became of its change. */
        affected = (complete || w->request->kind->runs_installer) && state != TXN_STUCK &&
                   (job.changed_members || job.edited_cnf || job.installer_awaits_nodes || job.restored_backup);
        if (!affected && !unfinished)
                return 0;

        if (state != TXN_STUCK) {
                r = add_members(w, ret);
                if (r < 0)
                        return r;
        }
        if (job.installer_ran && !unfinished)
                return 0;

        ret->relevant = ret->facts.after_job = true;
        ret->facts.members_changed = affected && job.changed_members;
        ret->facts.awaits_nodes = job.installer_awaits_nodes && state == TXN_SUCCEEDED;
        ret->facts.edited_by_job = job.edited_cnf && !job.installer_began && back && !work_is_reverted(w);

        r = add_installation(w, &job, unfinished, ret);
        if (r < 0)
                return r;

        if (ret->facts.members) {
                r = compare_files(w, ret);
                if (r < 0)
                        return r;
        }
        return site_complete(&ret->facts, &ret->pool);
}
