/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What "dhetcd cluster" shows: each member's role, version and health, with or without a quorum. */

#include <inttypes.h>

#include "alarm.h"
#include "basic/error.h"
#include "cluster.h"
#include "jobs/preflight/preflight.h"
#include "quorum.h"

#define PROBE_TIMEOUT (4 * USEC_PER_SEC) /* of one endpoint that does not answer; all are asked one after another */

typedef struct Seen {
        const EtcdMember *member; /* NULL: no member list, but an endpoint of the root client */
        char *endpoint;           /* NULL: it has never started */
        bool answers, silent;     /* neither: something answers, but not as it should */
        EtcdStatus status;
        char *why;
} Seen;

typedef struct Cluster {
        EtcdMembers *members;
        char **endpoints;
        Seen *seen;
        size_t n;
        uint64_t leader, index; /* the highest */
        char *alarms, *alarms_explained, *error;
        bool linearizable;
} Cluster;

static void cluster_done(Cluster *c) {
        for (size_t i = 0; i < c->n; i++) {
                etcd_status_done(&c->seen[i].status);
                free(c->seen[i].why);
                free(c->seen[i].endpoint);
        }
        free(c->seen);
        etcd_members_free(c->members);
        strv_free(c->endpoints);
        free(c->alarms);
        free(c->alarms_explained);
        free(c->error);
}

/* From the quorum; without one, what a single member knows; without that, none: the endpoints are what is left. */
static void list_members(Work *w, Cluster *c) {
        for (int linearizable = 1; linearizable >= 0; linearizable--)
                STRV_FOREACH (e, c->endpoints) {
                        _cleanup_free_ char *why = NULL;

                        if (etcd_member_list(w->etcd, *e, linearizable, PROBE_TIMEOUT, &c->members, &why) >= 0) {
                                c->linearizable = linearizable;
                                return;
                        }
                        if (!c->error)
                                c->error = TAKE_PTR(why);
                }
}

static void query_member(Work *w, Cluster *c, Seen *s) {
        int r;

        if (!s->endpoint)
                return;
        r = etcd_status(w->etcd, s->endpoint, PROBE_TIMEOUT, &s->status, &s->why);
        s->answers = r >= 0;
        s->silent = r < 0 && r != -EHOSTDOWN && cluster_may_pass(r);
        if (!s->answers) {
                if (!s->why)
                        s->why = strdup(strerror(-r));
                return;
        }
        if (s->status.raft_index > c->index)
                c->index = s->status.raft_index;
        if (s->status.leader != 0)
                c->leader = s->status.leader;
}

static const char *address_of_member(const EtcdMember *m, char ret[static ADDRESS_MAX]) {
        uint16_t port;

        STRV_FOREACH (url, m->peer_urls)
                if (address_from_url(*url, ret, &port) >= 0)
                        return ret;
        STRV_FOREACH (url, m->client_urls) /* its peer URL has a name */
                if (address_from_url(*url, ret, &port) >= 0)
                        return ret;
        return NULL;
}

static const char *name_of_member(uint64_t member_id, const void *userdata) {
        const Cluster *c = userdata;
        const EtcdMember *m = c->members ? etcd_members_find_id(c->members, member_id) : NULL;

        return m && *m->name ? m->name : NULL;
}

/* After the status of all: each question about alarms is a raft entry of its own, and would appear as lag. */
static void ask_alarms(Work *w, Cluster *c) {
        for (size_t i = 0; i < c->n; i++) {
                const Seen *s = c->seen + i;

                if (!s->answers || s->status.leader == 0 || s->status.learner ||
                    etcd_alarms(w->etcd, s->endpoint, PROBE_TIMEOUT, &c->alarms, NULL) < 0)
                        continue;
                if (c->alarms)
                        c->alarms_explained = alarms_explain(c->alarms, s->status.revision, name_of_member, c);
                return;
        }
}

/* Before the quorum is called lost. */
static void ask_peers(Work *w, Cluster *c) {
        for (size_t i = 0; i < c->n; i++)
                if (c->seen[i].silent && c->seen[i].member)
                        c->seen[i].silent = !quorum_peer_answers(w, c->seen[i].member->peer_urls[0]);
}

static int ask_all(Work *w, Cluster *c) {
        size_t n = c->members ? c->members->n : strv_length(c->endpoints);

        c->seen = calloc(n, sizeof(Seen));
        if (!c->seen)
                return -ENOMEM;
        for (; c->n < n; c->n++) {
                const EtcdMember *m = c->members ? c->members->items + c->n : NULL;

                Seen *s = c->seen + c->n;
                int r = 0;

                *s = (Seen){ .member = m };
                if (m)
                        r = etcd_member_endpoint(m, &s->endpoint);
                else
                        s->endpoint = strdup(c->endpoints[c->n]);
                if (r < 0 || (!m && !s->endpoint))
                        return -ENOMEM;
                query_member(w, c, s);
        }
        ask_alarms(w, c);
        if (!c->linearizable)
                ask_peers(w, c);
        return 0;
}

static uint64_t lag_of_member(const Cluster *c, const Seen *s) {
        return c->index > s->status.raft_applied_index ? c->index - s->status.raft_applied_index : 0;
}

static bool is_seen_as_learner(const Seen *s) {
        return s->member ? s->member->learner : s->status.learner;
}

static const char *role_of(const Cluster *c, const Seen *s) {
        if (is_seen_as_learner(s))
                return "learner";
        if (!s->answers)
                return s->member ? "voter" : "?";
        return c->leader != 0 && s->status.member_id == c->leader ? "leader" : "follower";
}

static const char *health_of(const Cluster *c, const Seen *s) {
        if (!s->endpoint)
                return "not started";
        if (!s->answers)
                return "no answer";
        if (s->member && s->status.member_id != s->member->id)
                return "other member";
        if (s->status.leader == 0)
                return "no leader";
        if (s->status.errors)
                return "alarm";
        return lag_of_member(c, s) > VOTER_LAG_MAX ? "lagging" : "healthy";
}

/* A member with an alarm or a lag still votes. */
static bool in_quorum(const Seen *s) {
        return s->answers && s->status.leader != 0 && (!s->member || s->status.member_id == s->member->id);
}

static json_t *hex(uint64_t id) {
        _cleanup_free_ char *text = format("%" PRIx64, id);

        return id != 0 && text ? json_string(text) : json_null();
}

static json_t *row_of(const Cluster *c, const Seen *s) {
        const EtcdMember *m = s->member;
        const EtcdStatus *t = &s->status;
        char buffer[ADDRESS_MAX];
        const char *address;
        uint16_t port;
        json_t *row;

        if (m)
                address = address_of_member(m, buffer);
        else
                address = address_from_url(s->endpoint, buffer, &port) >= 0 ? buffer : NULL;
        row = json_pack("{so ss? ss? ss? ss? ss ss sb ss?}", "id",
                        hex(m            ? m->id
                            : s->answers ? t->member_id
                                         : 0),
                        "name", m ? m->name : NULL, "address", address, "peer_url",
                        m && m->peer_urls ? m->peer_urls[0] : NULL, "endpoint", s->endpoint, "role", role_of(c, s),
                        "health", health_of(c, s), "answers", (int) s->answers, "error",
                        s->answers ? t->errors : s->why);
        if (row && s->answers)
                (void) json_object_update_new(row,
                                              json_pack("{ss sI sI sI sI sI so}", "version", t->version, "db_size",
                                                        (json_int_t) t->db_size, "raft_term", (json_int_t) t->raft_term,
                                                        "raft_index", (json_int_t) t->raft_index, "raft_applied_index",
                                                        (json_int_t) t->raft_applied_index, "raft_lag",
                                                        (json_int_t) lag_of_member(c, s), "leader", hex(t->leader)));
        return row;
}

static json_t *cluster_to_json(const Cluster *c) {
        json_t *rows = json_array();
        int voters = 0, healthy = 0, working = 0, silent = 0;

        for (size_t i = 0; i < c->n; i++) {
                const Seen *s = c->seen + i;

                (void) json_array_append_new(rows, row_of(c, s));
                voters += !is_seen_as_learner(s);
                healthy += !is_seen_as_learner(s) && streq(health_of(c, s), "healthy");
                working += !is_seen_as_learner(s) && in_quorum(s);
                silent += !is_seen_as_learner(s) && (s->silent || !s->endpoint);
        }
        return json_pack("{so so si si si si sb ss? ss? ss ss?}", "members", rows, "leader", hex(c->leader), "voters",
                         voters, "healthy_voters", healthy, "working_voters", working, "quorum", voters / 2 + 1, "lost",
                         (int) (!c->linearizable && c->members && voters - silent < voters / 2 + 1), "alarms",
                         c->alarms, "alarms_explained", c->alarms_explained, "list",
                         c->linearizable ? "quorum"
                         : c->members    ? "one member"
                                         : "none",
                         "list_error", c->linearizable ? NULL : c->error);
}

int cluster_status(Work *w, json_t **ret, char **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        _cleanup_(cluster_done) Cluster c = {};
        int r;

        r = w->etcd ? 0 : preflight_open_etcd(w, &facts, reterr);
        if (r >= 0)
                r = root_client_endpoints(&c.endpoints, reterr);
        if (r < 0)
                return r;
        r = etcd_client_set_voters(w->etcd, c.endpoints);
        if (r < 0)
                return r;
        list_members(w, &c);
        r = ask_all(w, &c);
        if (r < 0)
                return r;
        *ret = cluster_to_json(&c);
        return *ret ? 0 : -ENOMEM;
}
