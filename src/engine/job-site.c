/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-site.h"

#include "aftermath.h"
#include "cnf-status.h"
#include "deephaven/downgrade.h"
#include "gather.h"
#include "hosts.h"
#include "inspect/installation.h"
#include "inspect/site-facts.h"
#include "notes.h"

void job_site_done(JobSite *site) {
        installer_run_done(&site->run);
        pool_free(site->pool);
}

/* ---- cluster.cnf ---- */

/* The record of the job does not show its success yet, so the nodes that it has removed are among `others`. */
static bool was_removed_by_job(const Work *w, const CnfStatus *cnf, const char *label) {
        const CnfNode *node = cnf_nodes_find(cnf->nodes, label);

        if (!node)
                return false;
        if (w->request->old && strv_contains(node->addresses, w->request->old))
                return true;
        if (work_is_reverted(w))
                STRV_FOREACH (address, w->request->nodes)
                        if (strv_contains(node->addresses, *address))
                                return true;
        return false;
}

static int move_removed_nodes(const Work *w, CnfStatus *cnf) {
        _cleanup_strv_ char **all = TAKE_PTR(cnf->others);

        STRV_FOREACH (label, all)
                if (strv_append(was_removed_by_job(w, cnf, *label) ? &cnf->removed : &cnf->others, *label) < 0)
                        return -ENOMEM;
        return 0;
}

/* The job has updated the client files of its own hosts. Only the installer updates those of the other nodes. */
static int find_outdated_hosts(const Work *w, const CnfNodes *nodes, JobSite *site) {
        _cleanup_strv_ char **hosts = NULL;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                const char *label = cnf_node_label(node);

                if (!label || cnf_node_is_in_job(w, node) || strv_contains(site->facts.gone, label))
                        continue;
                if (strv_append(&hosts, label) < 0)
                        return -ENOMEM;
        }
        if (!hosts)
                return 0;

        site->facts.outdated = pool_texts(&site->pool, hosts);
        return site->facts.outdated ? 0 : -ENOMEM;
}

/* Returns whether each missing member has reported its addresses, and none of them is among the other nodes. */
static bool are_different_hosts(Work *w, const CnfDifference *cnf) {
        STRV_FOREACH (member, cnf->missing) {
                _cleanup_(host_facts_done) HostFacts facts = {};

                if (describe_address(w, *member, &facts) <= 0)
                        return false;

                STRV_FOREACH (node, cnf->others)
                        if (strv_contains(facts.addresses, *node))
                                return false;
        }
        return true;
}

/* A file that cannot be read stays unknown. */
static int compare_file(Work *w, const char *path, JobSite *site, CnfDifference *ret) {
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        InspectedHosts hosts;
        int r;

        r = cnf_status_read(w, path, site->facts.members, &cnf);
        if (r < 0)
                return r == -ENOMEM ? r : 0;

        r = move_removed_nodes(w, &cnf);
        if (r < 0)
                return r;

        r = work_inspected_hosts(w, HOSTS_ALL, &site->pool, &hosts);
        if (r < 0)
                return r;

        r = site_describe_cnf(&cnf, &hosts, site->facts.new_nodes ?: w->request->named, &site->pool, ret);
        if (r < 0)
                return r;

        if (ret == &site->facts.edited && cnf_replaces_dead_member(w, &cnf))
                site->facts.silent = ret->missing;
        else if (ret->uncertain) /* With --expect=, the operator has declared that the file lists new nodes. */
                ret->uncertain = !site->facts.awaits_nodes && !are_different_hosts(w, ret);
        if (ret == &site->facts.installed && site->facts.members_changed)
                return find_outdated_hosts(w, cnf.nodes, site);
        return 0;
}

static int compare_files(Work *w, JobSite *site) {
        _cleanup_free_ char *path = NULL;
        int r;

        r = compare_file(w, CNF_INSTALLED, site, &site->facts.installed);
        if (r < 0 || !site->facts.dir || site->facts.dir_host)
                return r;

        path = format("%s/" CNF_FILE, site->facts.dir);
        if (!path)
                return -ENOMEM;

        site_add_scripts(&site->facts, &site->pool);
        return compare_file(w, path, site, &site->facts.edited);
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

        ret->relevant = true;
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
