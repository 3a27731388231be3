/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The cluster of a view as "dhetcd cluster" shows it. */

#include "view.h"
#include "running-clients.h"

static const char *role_of(const View *v, const ViewMember *m) {
        if (m->learner)
                return "learner";
        if (!member_answers(m))
                return v->cluster.list || (v->cluster.assumed && !m->vote_unknown) ? "voter" : "?";
        return v->cluster.leader != 0 && m->status.member_id == v->cluster.leader ? "leader" : "follower";
}

static const char *health_of(const ViewMember *m) {
        static const char *const healths[] = {
                [MEMBER_NOT_STARTED] = "not started", [MEMBER_NO_ANSWER] = "no answer", [MEMBER_OTHER] = "other member",
                [MEMBER_NO_LEADER] = "no leader",     [MEMBER_ALARM] = "alarm",         [MEMBER_LAGGING] = "lagging",
                [MEMBER_HEALTHY] = "healthy",
        };

        if (m->unverified)
                return HEALTH_NOT_CHECKED;
        return healths[member_runs_without_status(m) ? MEMBER_NO_LEADER : m->health];
}

static void describe_member(const View *v, const ViewMember *m, Pool **pool, MemberStatus *ret) {
        const char *silence = m->error ? m->error->text : NULL;
        const EtcdStatus *s = &m->status;
        MemberFigures *figures;

        *ret = (MemberStatus){
                .id = pool_text(pool, ID_TEXT(m->id)),
                .name = pool_text(pool, m->name),
                .address = pool_text(pool, member_address(m)),
                .peer_url = pool_text(pool, m->peer_url),
                .endpoint = pool_text(pool, m->endpoint),
                .role = role_of(v, m),
                .health = health_of(m),
                .answers = member_answers(m),
                .error = pool_text(pool, member_answers(m) ? s->errors : silence),
        };
        if (!member_answers(m))
                return;

        ret->figures = figures = pool_calloc(pool, 1, sizeof(MemberFigures));

        *figures = (MemberFigures){
                .version = pool_text(pool, s->version),
                .db_size_in_use = s->db_size_in_use,
                .db_size = s->db_size,
                .raft_term = s->raft_term,
                .raft_index = s->raft_index,
                .raft_applied_index = s->raft_applied_index,
                .raft_lag = m->lag,
                .certificate_expires_usec = s->certificate_expires,
                .leader = pool_text(pool, ID_TEXT(s->leader)),
        };
}

static void list_clients_behind(const View *v, Pool **pool, ClusterStatus *status) {
        status->clients_behind = pool_calloc(pool, v->n_hosts + v->n_further_nodes, sizeof(ClientsBehind));

        for (size_t i = 0; view_node(v, i); i++)
                if (node_clients_behind(v, view_node(v, i), pool, status->clients_behind + status->n_clients_behind))
                        status->n_clients_behind++;
}

ClusterStatus view_cluster_status(const View *v) {
        static const char *const sources[] = {
                [LIST_NONE] = "none",
                [LIST_OF_ONE_MEMBER] = "one member",
                [LIST_OF_QUORUM] = "quorum",
        };
        _cleanup_free_ Error *alarms = view_explain_alarms(v, /* by_address= */ false);
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_strv_ char **strangers = NULL;
        const ViewCluster *c = &v->cluster;
        ClusterStatus status;

        for (size_t i = 0; i < c->n_strangers; i++)
                strv_append(&strangers, c->strangers[i].url);

        status = (ClusterStatus){
                .members = pool_calloc(&pool, c->n_members, sizeof(MemberStatus)),
                .cluster_id = pool_text(&pool, ID_TEXT(c->list ? c->list->cluster_id : 0)),
                .leader = pool_text(&pool, ID_TEXT(c->leader)),
                .voters = (unsigned) view_voters(v),
                .quorum = (unsigned) view_voters(v) / 2 + 1,
                .fault_tolerance = (unsigned) view_fault_tolerance(v),
                .lost = view_quorum_is_lost(v),
                .login_refused = view_login_is_refused(v),
                .alarms = etcd_alarms_to_string(&c->alarms, &pool),
                .alarms_explained = pool_text(&pool, alarms ? alarms->text : NULL),
                .list = sources[c->source],
                .list_error = pool_text(&pool, c->error ? c->error->text : NULL),
                .foreign_endpoints = pool_texts(&pool, strangers),
        };
        list_clients_behind(v, &pool, &status);

        FOREACH_VIEW_MEMBER (m, v) {
                describe_member(v, m, &pool, status.members + status.n_members++);

                status.healthy_voters += !m->learner && m->health == MEMBER_HEALTHY;
                status.working_voters += !m->learner && member_works(m);
        }

        status.pool = TAKE_PTR(pool);
        return status;
}
