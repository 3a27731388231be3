/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-status.h"

#include "basic/fs.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/quorum.h"
#include "gather.h"

/* ---- the jobs of this host ---- */

typedef struct Node {
        const Work *w;
        const char *address;
} Node;

typedef enum Change { CHANGE_NONE, CHANGE_ADDS, CHANGE_REMOVES } Change;

/* Returns what an earlier job was asked to do with the node. */
static Change change_of(const JobRecord *job, const Node *node) {
        bool named = strv_contains(job->order.nodes, node->address);
        const JobKind *kind;

        if (!job->order.kind || !node->w->lookup(job->order.kind, &kind))
                return CHANGE_NONE;
        if (named && job_adds_members(kind))
                return CHANGE_ADDS;
        if (kind->removes && (named || streq(job->order.options.old, node->address)))
                return CHANGE_REMOVES;
        return CHANGE_NONE;
}

/* A job that wanted to add the node after its removal makes it a new one, whatever became of that job. */
static bool decides_about(const JobRecord *job, const void *node) {
        Change change = change_of(job, node);

        return change == CHANGE_ADDS || (change == CHANGE_REMOVES && streq(job->state, "succeeded"));
}

static bool shows_member(const JobRecord *job, const void *node) {
        if (!streq(job->state, "succeeded") && !streq(job->state, "failed") && !job->why_revert)
                return false;

        return change_of(job, node) != CHANGE_NONE;
}

bool address_was_member(const Work *w, const char *address) {
        _cleanup_(job_record_done) JobRecord job = {};

        return newest_job(shows_member, &(Node){ w, address }, &job);
}

static bool was_removed(const CnfNode *of_cnf, const void *work) {
        STRV_FOREACH (address, of_cnf->addresses) {
                _cleanup_(job_record_done) JobRecord job = {};
                const Node node = { work, *address };

                if (newest_job(decides_about, &node, &job) && change_of(&job, &node) == CHANGE_REMOVES)
                        return true;
        }
        return false;
}

/* ---- cluster.cnf ---- */

int cnf_status_with(const Work *w, const InspectedHosts *hosts, const ClusterCnf *cnf, char *const *members,
                    CnfStatus *ret) {
        return compare_cnf(hosts, cnf, members, was_removed, w, ret);
}

int cnf_status_of(const Work *w, const ClusterCnf *cnf, char *const *members, CnfStatus *ret) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        InspectedHosts hosts;
        int r;

        r = work_inspected_hosts(w, HOSTS_ALL, &pool, &hosts);
        if (r < 0)
                return r;

        return cnf_status_with(w, &hosts, cnf, members, ret);
}

int cnf_status_read(const Work *w, const char *path, char *const *members, CnfStatus *ret) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        r = cluster_cnf_read(path, &cnf, NULL);
        if (r < 0)
                return r;

        return cnf_status_of(w, cnf, members, ret);
}

bool cluster_is_queried_elsewhere(const Work *w) {
        return w->plan->query_cluster && path_exists(DH_ROOT_CLIENT_DIR) == 0;
}

static int list_members_elsewhere(Work *w, EtcdMembers **ret) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        int r;

        r = w->plan->query_cluster(w, &cluster);
        if (r < 0)
                return r;
        if (cluster.lost)
                return -EHOSTDOWN;

        list = calloc(1, sizeof(EtcdMembers));
        if (!list)
                return -ENOMEM;

        list->items = calloc(cluster.n_members, sizeof(EtcdMember));
        if (!list->items)
                return -ENOMEM;

        FOREACH_ITEM (row, &cluster, members) {
                EtcdMember *member = list->items + list->n++;

                member->learner = streq(row->role, "learner");
                member->name = strdup(row->address);
                if (!member->name || strv_append(&member->peer_urls, row->peer_url) < 0)
                        return -ENOMEM;
        }

        *ret = TAKE_PTR(list);
        return 0;
}

int cluster_query_status(Work *w, ClusterStatus *ret) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        if (cluster_is_queried_elsewhere(w))
                return w->plan->query_cluster(w, ret);

        r = view_open(w, &own, NULL);
        if (r < 0)
                return r;

        r = view_gather_cluster(w, &own, &v, NULL);
        if (r < 0)
                return r;

        return view_cluster_status(&v, ret);
}

bool member_is_seen_down(Work *w, const MemberStatus *member) {
        if (member->answers || streq(member->health, "no leader") || !member->peer_url)
                return false;

        /* A firewall may block only this host's connections to the client port. */
        return cluster_is_queried_elsewhere(w) || !quorum_peer_answers(w, member->peer_url);
}

int cluster_list_members(Work *w, EtcdMembers **ret) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        if (cluster_is_queried_elsewhere(w))
                return list_members_elsewhere(w, ret);
        if (w->etcd && cluster_members(w, ret, NULL) >= 0)
                return 0;

        r = view_open(w, &own, NULL);
        if (r < 0)
                return r;

        r = view_list_members(w, &own, /* need_quorum= */ true, &v, NULL);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(v.cluster.list);
        return 0;
}

bool cnf_replaces_dead_member(Work *w, const CnfStatus *cnf) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};

        if (cnf->unresolved || cnf->removed || strv_length(cnf->missing) != 1 || strv_length(cnf->others) != 1)
                return false;
        if (cluster_query_status(w, &cluster) < 0 || !streq(cluster.list, "quorum"))
                return false;

        FOREACH_ITEM (member, &cluster, members)
                if (streq(member->address, cnf->missing[0]))
                        return member_is_seen_down(w, member);
        return false;
}

bool cnf_node_is_in_job(const Work *w, const CnfNode *node) {
        STRV_FOREACH (address, node->addresses)
                if (work_find_host(w, *address) || address_is_local(*address) > 0)
                        return true;
        return false;
}

int member_addresses(Work *w, char ***ret) {
        _cleanup_(etcd_members_freep) EtcdMembers *members = NULL;
        _cleanup_strv_ char **addresses = NULL;
        int r;

        r = cluster_list_members(w, &members);
        if (r < 0)
                return r;
        for (size_t i = 0; i < members->n; i++) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (!members->items[i].peer_urls)
                        return -EBADMSG;
                r = address_from_url(members->items[i].peer_urls[0], address, &port);
                if (r < 0)
                        return r;
                r = strv_append(&addresses, address);
                if (r < 0)
                        return r;
        }
        *ret = TAKE_PTR(addresses);
        return 0;
}
