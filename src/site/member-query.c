/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member-query.h"

#include "basic/fs.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "engine/cluster/quorum.h"
#include "node-queries.h"

bool cluster_is_queried_elsewhere(const Work *w) {
        return w->request->kind->runs_installer && !w->request->kind->adds && path_exists(DH_ROOT_CLIENT_DIR) == 0;
}

static int list_members_elsewhere(Work *w, EtcdMembers **ret) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        int r;

        r = install_query_cluster(w, &cluster);
        if (r < 0)
                return r;
        if (cluster.lost)
                return -EHOSTDOWN;

        list = xcalloc(1, sizeof(EtcdMembers));

        list->items = xcalloc(cluster.n_members, sizeof(EtcdMember));

        FOREACH_ITEM (row, &cluster, members) {
                EtcdMember *member = list->items + list->n++;

                member->learner = streq(row->role, "learner");
                member->name = xstrdup(row->address);
                strv_append(&member->peer_urls, row->peer_url);
        }

        *ret = TAKE_PTR(list);
        return 0;
}

int cluster_query_status(Work *w, ClusterStatus *ret) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        if (cluster_is_queried_elsewhere(w))
                return install_query_cluster(w, ret);

        r = view_gather_cluster(w, &own, &v, NULL);
        if (r < 0)
                return r;

        *ret = view_cluster_status(&v);
        return 0;
}

bool member_is_seen_down(Work *w, const MemberStatus *member) {
        if (member->answers || streq(member->health, "no leader") || streq(member->health, HEALTH_NOT_CHECKED) ||
            !member->peer_url)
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
                strv_append(&addresses, address);
        }
        *ret = TAKE_PTR(addresses);
        return 0;
}
