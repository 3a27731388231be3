/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The cluster of a view as "dhetcd cluster" shows it. */

#include <inttypes.h>

#include "view.h"

static json_t *hex(uint64_t id) {
        return id != 0 ? json_sprintf("%" PRIx64, id) : json_null();
}

static const char *role_of(const View *v, const ViewMember *m) {
        if (m->learner)
                return "learner";
        if (!member_answers(m))
                return v->cluster.list || (v->cluster.assumed && !m->vote_unknown) ? "voter" : "?";
        return v->cluster.leader != 0 && m->status.member_id == v->cluster.leader ? "leader" : "follower";
}

static json_t *member_to_json(const View *v, const ViewMember *m) {
        static const char *const healths[] = {
                [MEMBER_NOT_STARTED] = "not started", [MEMBER_NO_ANSWER] = "no answer", [MEMBER_OTHER] = "other member",
                [MEMBER_NO_LEADER] = "no leader",     [MEMBER_ALARM] = "alarm",         [MEMBER_LAGGING] = "lagging",
                [MEMBER_HEALTHY] = "healthy",
        };
        const char *health = healths[member_runs_without_status(m) ? MEMBER_NO_LEADER : m->health];
        const EtcdStatus *s = &m->status;
        _cleanup_json_ json_t *row = NULL;

        row = json_pack("{so ss? ss? ss? ss? ss ss sb ss?}", "id", hex(m->id), "name", m->name, "address",
                        member_address(m), "peer_url", m->peer_url, "endpoint", m->endpoint, "role", role_of(v, m),
                        "health", health, "answers", (int) member_answers(m), "error",
                        member_answers(m) ? s->errors : m->error);
        if (!row || !member_answers(m))
                return TAKE_PTR(row);

        if (json_object_update_new(row, json_pack("{ss sI sI sI sI sI sI so}", "version", s->version, "db_size_in_use",
                                                  (json_int_t) s->db_size_in_use, "db_size", (json_int_t) s->db_size,
                                                  "raft_term", (json_int_t) s->raft_term, "raft_index",
                                                  (json_int_t) s->raft_index, "raft_applied_index",
                                                  (json_int_t) s->raft_applied_index, "raft_lag", (json_int_t) m->lag,
                                                  "leader", hex(s->leader))) < 0)
                return NULL;
        return TAKE_PTR(row);
}

json_t *view_cluster_to_json(const View *v) {
        static const char *const sources[] = {
                [LIST_NONE] = "none",
                [LIST_OF_ONE_MEMBER] = "one member",
                [LIST_OF_QUORUM] = "quorum",
        };
        _cleanup_json_ json_t *rows = json_array(), *strangers = json_array();
        _cleanup_free_ char *alarms = view_explain_alarms(v, /* by_address= */ false);
        const ViewCluster *c = &v->cluster;
        int voters = (int) view_voters(v), healthy = 0, working = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                if (json_array_append_new(rows, member_to_json(v, m)) < 0)
                        return NULL;
                healthy += !m->learner && m->health == MEMBER_HEALTHY;
                working += !m->learner && member_works(m);
        }
        for (size_t i = 0; i < c->n_strangers; i++)
                if (json_array_append_new(strangers, json_string(c->strangers[i].url)) < 0)
                        return NULL;

        return json_pack("{sO so so si si si si si sb ss? ss? ss ss? sO}", "members", rows, "cluster_id",
                         hex(c->list ? c->list->cluster_id : 0), "leader", hex(c->leader), "voters", voters,
                         "healthy_voters", healthy, "working_voters", working, "quorum", voters / 2 + 1,
                         "fault_tolerance", (int) view_fault_tolerance(v), "lost", (int) view_quorum_is_lost(v),
                         "alarms", c->alarms, "alarms_explained", alarms, "list", sources[c->source], "list_error",
                         c->error, "foreign_endpoints", strangers);
}
