/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installation.h"

#include <assert.h>

#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "protocol/job-kind.h"

bool newest_job(bool (*matches)(const JobRecord *job, const void *what), const void *what, JobRecord *ret) {
        _cleanup_(closedirp) DIR *d = opendir(DHETCD_JOBS_DIR);
        bool found = false;
        struct dirent *e;

        while (d && (e = readdir(d))) {
                _cleanup_(job_record_done) JobRecord job = {};
                _cleanup_free_ char *path = NULL;

                if (!job_id_is_valid(e->d_name))
                        continue;
                path = format("%s/%s/job.json", DHETCD_JOBS_DIR, e->d_name);
                if (job_record_load(path, &job, NULL) < 0 || !matches(&job, what))
                        continue;
                if (found && job.order.queued_usec <= ret->order.queued_usec)
                        continue;

                job_record_done(ret);
                *ret = job;
                job = (JobRecord){};
                found = true;
        }
        return found;
}

static bool ran_installer(const JobRecord *job, const void *unused) {
        return streq(job->state, "succeeded") && job->order.options.installer_dir;
}

static char *last_installer_dir(void) {
        _cleanup_(job_record_done) JobRecord job = {};

        if (!newest_job(ran_installer, NULL, &job))
                return NULL;
        return xstrdup(job.order.options.installer_dir);
}

char *find_installer_dir(void) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        char *dir = installer_dir_unless_older(installer_configured_dir())
                            ?: installer_dir_unless_older(last_installer_dir());

        if (dir || cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return dir;

        return installer_dir_unless_older(copy_or_null(cluster_cnf_local_dir(cnf)));
}

static bool has_all_etcd_nodes_of(const CnfNodes *nodes, const CnfNodes *other) {
        for (const CnfNode *node = other->items; node < other->items + other->n; node++) {
                const CnfNode *found;

                if (!node->etcd || !node->addresses)
                        continue;

                found = cnf_nodes_find(nodes, node->addresses[0]);
                if (!found || !found->etcd)
                        return false;
        }
        return true;
}

static bool has_this_host(const CnfNodes *nodes) {
        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (cnf_node_is_this_host(node))
                        return true;
        return false;
}

int installed_cnf_nodes(CnfNodes **ret, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        r = cluster_cnf_read(CNF_INSTALLED, &cnf, reterr);
        if (r < 0)
                return r;

        return cluster_cnf_nodes(cnf, &cnf_system_resolver, ret);
}

bool installed_cnf_is_stale(const CnfNodes *nodes) {
        _cleanup_(cnf_nodes_freep) CnfNodes *installed = NULL;

        if (!has_this_host(nodes) || installed_cnf_nodes(&installed, NULL) < 0)
                return false;
        return !has_all_etcd_nodes_of(installed, nodes) || !has_all_etcd_nodes_of(nodes, installed);
}

/* Returns whether the jar has generated this cluster.cnf, and the installed one has other etcd nodes. */
static bool was_never_installed(const char *path) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;

        if (cluster_cnf_read(path, &cnf, NULL) < 0 || cluster_cnf_generated_check(cnf) <= 0)
                return false;
        return cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes) >= 0 && installed_cnf_is_stale(nodes);
}

bool installation_is_unfinished(InstallerRun *ret) {
        _cleanup_free_ char *of_job = NULL, *by_hand = NULL;

        assert(ret);

        if (installer_run_find(ret))
                return true;

        /* A write of the installed file, as by touch(1), completes nothing while it has other etcd nodes. */
        of_job = job_id_is_valid(ret->job) ? format("%s/" CNF_FILE, ret->dir) : NULL;
        if (of_job && file_is_newer(INSTALLER_RUN_PATH, of_job))
                return !ret->only_prepared && downgrade_check_dir(ret->dir, NULL) >= 0 && was_never_installed(of_job);

        /* A person's run leaves no record. */
        installer_run_done(ret);
        ret->dir = pool_take(&ret->pool, find_installer_dir());
        by_hand = ret->dir ? format("%s/" CNF_FILE, ret->dir) : NULL;
        return by_hand && file_is_newer(by_hand, CNF_INSTALLED) && was_never_installed(by_hand);
}
