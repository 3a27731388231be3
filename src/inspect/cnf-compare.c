/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-compare.h"

#include <assert.h>

#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "protocol/job-kind.h"
#include "basic/advice.h"

/* ---- the jobs of this host ---- */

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
                if (!path || job_record_load(path, &job, NULL) < 0 || !matches(&job, what))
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
        return strdup(job.order.options.installer_dir);
}

/* ---- the file ---- */

void cnf_status_done(CnfStatus *s) {
        cnf_nodes_free(s->nodes);
        strv_free(s->missing);
        strv_free(s->unresolved);
        strv_free(s->removed);
        strv_free(s->others);
        *s = (CnfStatus){};
}

const char *cnf_node_label(const CnfNode *node) {
        if (node->addresses)
                return node->addresses[0];
        return node->host && cnf_host_is_valid(node->host) ? node->host : NULL;
}

static bool is_member_node(const CnfNode *node, char *const *members) {
        STRV_FOREACH (address, node->addresses)
                if (strv_contains(members, *address))
                        return true;
        return false;
}

/* The installer may know a host by another of its addresses than etcd does. Such a node gets etcd's address too. */
static int add_etcd_address(const InspectedHosts *hosts, CnfNode *node) {
        FOREACH_ITEM (h, hosts, items)
                if (strv_contains(node->addresses, h->address))
                        return 0;
        FOREACH_ITEM (h, hosts, items)
                STRV_FOREACH (address, node->addresses)
                        if (strv_contains(h->facts->addresses, *address))
                                return strv_append(&node->addresses, h->address);
        return 0;
}

static int compare_nodes(CnfStatus *s, char *const *members, CnfWasRemoved was_removed, const void *userdata) {
        int r;

        STRV_FOREACH (member, members) {
                const CnfNode *node = cnf_nodes_find(s->nodes, *member);

                if (node && node->etcd)
                        continue;
                r = strv_append(&s->missing, *member);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; i < s->nodes->n; i++) {
                const CnfNode *node = s->nodes->items + i;
                char ***list = &s->others;

                if (!node->etcd || is_member_node(node, members))
                        continue;
                if (node->unresolved && s->missing)
                        list = &s->unresolved;
                else if (was_removed && was_removed(node, userdata))
                        list = &s->removed;
                r = strv_append(list, cnf_node_label(node) ?: "?");
                if (r < 0)
                        return r;
        }
        return 0;
}

CnfFit cnf_judge_fit(const CnfStatus *s, char *const *answered) {
        if (s->has_errors)
                return CNF_MAY_FIT;

        /* Each unmatched member would have to be one of the unmatched nodes. */
        if (s->removed || strv_length(s->missing) != strv_length(s->others) + strv_length(s->unresolved))
                return CNF_DIFFERS;

        /* A host that has answered would have been matched if one of its addresses were that of a member. */
        STRV_FOREACH (node, s->others)
                if (strv_contains(answered, *node))
                        return CNF_DIFFERS;

        return s->missing ? CNF_MAY_FIT : CNF_FITS;
}

char *find_installer_dir(void) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        char *dir = installer_dir_unless_older(installer_configured_dir())
                            ?: installer_dir_unless_older(last_installer_dir());

        if (dir || cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return dir;

        return installer_dir_unless_older(copy_or_null(cluster_cnf_local_dir(cnf)));
}

int inspect_cnf(const InspectedHosts *hosts, const char *path, char *const *members, CnfWasRemoved was_removed,
                const void *userdata, CnfStatus *ret) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        assert(path);

        r = cluster_cnf_read(path, &cnf, NULL);
        if (r < 0)
                return r;

        return compare_cnf(hosts, cnf, members, was_removed, userdata, ret);
}

int compare_cnf(const InspectedHosts *hosts, const ClusterCnf *cnf, char *const *members, CnfWasRemoved was_removed,
                const void *userdata, CnfStatus *ret) {
        _cleanup_(cnf_status_done) CnfStatus s = {};
        int r;

        assert(ret);

        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &s.nodes);
        if (r < 0)
                return r;

        for (size_t i = 0; i < s.nodes->n; i++) {
                r = add_etcd_address(hosts, s.nodes->items + i);
                if (r < 0)
                        return r;
        }

        s.has_errors = cluster_cnf_error(cnf);
        if (!s.has_errors) {
                r = compare_nodes(&s, members, was_removed, userdata);
                if (r < 0)
                        return r;
        }
        *ret = s;
        s = (CnfStatus){};
        return 0;
}
