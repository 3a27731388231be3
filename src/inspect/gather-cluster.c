/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What etcd says of itself. */

#include "gather.h"

#include <assert.h>

#include "basic/advice.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/history/history.h"
#include "disk/lock-file.h"
#include "etcd/etcd-mend.h"
#include "protocol/job-kind.h"
#include "protocol/roster.h"
#include "systemd/host-state.h"

/* A member without a leader answers at once, or waits for a login that it cannot serve. */
#define LEADERLESS_TIMEOUT (2 * USEC_PER_SEC)
#define ELECTION_POLL (250 * USEC_PER_MSEC)
#define ELECTED_USEC USEC_PER_SEC /* by then a new leader has reached every voter that it can */

static uint64_t timeout_after(const Inspector *in, MemberSign sign) {
        return sign == SIGN_NO_LEADER ? LEADERLESS_TIMEOUT : in->timeout;
}

/* ---- the member list ---- */

/* Stores the first address among the URLs. Returns whether there is one. */
static bool find_address(char *const *urls, char ret[static ADDRESS_MAX]) {
        uint16_t port;

        STRV_FOREACH (url, urls)
                if (address_from_url(*url, ret, &port) >= 0)
                        return true;

        ret[0] = '\0';
        return false;
}

static void add_listed_members(ViewCluster *c) {
        c->members = xcalloc(c->list->n + 1, sizeof(ViewMember));

        for (const EtcdMember *entry = c->list->items; entry < c->list->items + c->list->n; entry++) {
                ViewMember *m = c->members + c->n_members++;

                m->id = entry->id;
                m->name = entry->name;
                m->peer_url = entry->peer_urls ? entry->peer_urls[0] : NULL;
                m->learner = entry->learner;
                if (!find_address(entry->peer_urls, m->address))
                        (void) find_address(entry->client_urls, m->address);

                m->endpoint = etcd_member_endpoint(entry);
                m->health = m->endpoint ? MEMBER_NO_ANSWER : MEMBER_NOT_STARTED;
        }
}

static void add_endpoints_as_members(ViewCluster *c) {
        c->members = xcalloc(strv_length(c->endpoints) + 1, sizeof(ViewMember));

        STRV_FOREACH (url, c->endpoints) {
                ViewMember *m = c->members + c->n_members++;

                *m = (ViewMember){ .endpoint = xstrdup(*url), .health = MEMBER_NO_ANSWER };
                (void) find_address((char *[]){ *url, NULL }, m->address);
        }
}

/* The job that has locked this host may have added members that config.yaml does not list yet. */
static void assume_nodes_of_job(const char *job, View *v) {
        _cleanup_(portable_plan_done) PortablePlan stored = {};

        if (!job_id_is_valid(job) || !host_plan_find(job, &stored))
                return;

        FOREACH_ITEM (host, &stored.plan, hosts) {
                ViewMember *m;

                if (!host->peer_url || view_member_by_peer(v, host->peer_url))
                        continue;

                m = view_assume_member(v, host->name, host->peer_url, host->client_url);
                m->vote_unknown = !host->member;
        }
}

/* A former member's config.yaml has the members of its time. */
static void assume_members_of_history(View *v) {
        _cleanup_(history_done) History history = {};

        if (history_load(HISTORY_PATH, &history, NULL) < 0) {
                add_endpoints_as_members(&v->cluster);
                return;
        }

        FOREACH_ITEM (host, &history.last, hosts)
                if (host->member)
                        view_assume_member(v, host->name, host->peer_url, host->client_url);
}

/* Without a member list, the members are those of this host's config.yaml. */
static void assume_members(const HostFacts *own, View *v) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (own->left_by) {
                assume_members_of_history(v);
                return;
        }
        if (cluster_entries_parse(own->config.initial_cluster ?: "", &entries, NULL) < 0) {
                add_endpoints_as_members(&v->cluster);
                return;
        }

        for (const ClusterEntry *entry = entries->items; entry < entries->items + entries->n; entry++) {
                bool is_own = streq(entry->peer_url, own->config.initial_advertise_peer_urls);

                view_assume_member(v, entry->name, entry->peer_url, is_own ? own->config.advertise_client_urls : NULL);
        }
        assume_nodes_of_job(own->lock.job, v);
}

/* Returns the client port at the address of this host's member, if that runs; else NULL. The URLs that a member
 * advertises may lead to a load balancer, and so to another member. Caller frees. */
static char *own_endpoint(const HostFacts *own) {
        char address[ADDRESS_MAX];
        uint16_t port;

        if (own->left_by) /* whatever runs here does not show which cluster is the current one */
                return NULL;
        if (!streq(own->unit.active_state, "active") && !streq(own->unit.active_state, "activating"))
                return NULL;
        if (address_from_url(own->config.initial_advertise_peer_urls ?: "", address, &port) < 0 ||
            address_is_local(address) <= 0)
                return NULL;

        return address_url(address, DH_ETCD_CLIENT_PORT);
}

static void note_list_error(ViewCluster *c, int error, const Error *why) {
        if (c->error)
                return;

        c->error = error_copy(CAUSE(why, error));
        c->error_code = error;
}

/* Asks one endpoint. Returns 1 if the view has its list then, else 0. */
static int try_list(const Inspector *in, const char *endpoint, ListSource source, uint64_t cluster_id, uint64_t timeout,
                    ViewCluster *c) {
        _cleanup_(etcd_members_freep) EtcdMembers *list = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = etcd_member_list(in->etcd, endpoint, source == LIST_OF_QUORUM, timeout, &list, &why);
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                note_list_error(c, r, why);
                return 0;
        }
        if (cluster_id != 0 && list->cluster_id != cluster_id) {
                why = error_new("%s belongs to a different cluster from this host's member", endpoint);
                note_list_error(c, -EUCLEAN, why);
                return 0;
        }

        c->list = TAKE_PTR(list);
        c->source = source;
        c->id_is_own = cluster_id != 0;
        return 1;
}

/* Asks the endpoints for a quorum's list. With `ret_alive` those are passed over which report that they have
 * none, and those that answer are returned. */
static int find_list_of_quorum(const Inspector *in, char *const *endpoints, uint64_t cluster_id, ViewCluster *c,
                               char ***ret_alive) {
        STRV_FOREACH (url, endpoints) {
                _cleanup_free_ Error *why = NULL;
                MemberSign sign = SIGN_UNKNOWN;
                int r;

                r = ret_alive ? inspect_sign(in, *url, &sign, &why) : 0;
                if (r == -ECANCELED)
                        return r;
                if (r < 0) {
                        note_list_error(c, r, why);
                        continue;
                }
                if (ret_alive)
                        strv_append(ret_alive, *url);
                if (sign == SIGN_NO_LEADER) {
                        why = error_new("%s has no leader", *url);
                        note_list_error(c, -EHOSTDOWN, why);
                        continue;
                }

                r = try_list(in, *url, LIST_OF_QUORUM, cluster_id, in->timeout, c);
                if (r != 0)
                        return r;
                if (c->error_code == -EACCES) /* every member would refuse the password */
                        break;
        }
        return 0;
}

static int find_list(const Inspector *in, const HostFacts *own, bool need_quorum, ViewCluster *c) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        _cleanup_free_ char *first = own_endpoint(own);
        _cleanup_strv_ char **order = NULL, **alive = NULL;
        int r;

        r = first ? etcd_status(in->etcd, first, need_quorum ? in->timeout : PROBE_TIMEOUT, &status, NULL) : -ENOENT;
        if (r == -ECANCELED)
                return r;
        if (r >= 0 && !status.learner)
                strv_append(&order, first);
        STRV_FOREACH (url, c->endpoints)
                strv_append_once(&order, *url);

        r = find_list_of_quorum(in, order, status.cluster_id, c, need_quorum ? NULL : &alive);
        if (r != 0)
                return r;

        STRV_FOREACH (url, alive) {
                r = try_list(in, *url, LIST_OF_ONE_MEMBER, status.cluster_id, PROBE_TIMEOUT, c);
                if (r != 0)
                        return r;
        }
        return 0;
}

int inspect_member_list(const Inspector *in, const HostFacts *own, bool need_quorum, View *v, Error **reterr) {
        ViewCluster *c = &v->cluster;
        int r;

        assert(in->etcd);

        view_cluster_done(c);
        v->now = now_real();
        r = root_client_endpoints(&c->endpoints, reterr);
        if (r < 0)
                return r;

        etcd_client_set_voters(in->etcd, c->endpoints);

        r = find_list(in, own, need_quorum, c);
        if (r < 0)
                return r;
        if (c->source == LIST_OF_QUORUM)
                free(TAKE_PTR(c->error));
        else if (need_quorum && own->config_error)
                return fail(reterr, c->error_code, "the etcd configuration of this host is not usable: %s",
                            own->config_error, advise("For details, run", "dhetcd doctor"));
        else if (need_quorum)
                return fail(reterr, c->error_code, "the cluster does not answer: %s", CAUSE(c->error, c->error_code),
                            advise_doctor());

        if (c->list)
                add_listed_members(c);
        else
                assume_members(own, v);
        return 0;
}

/* ---- the members ---- */

static uint64_t newest_index(const View *v) {
        uint64_t index = 0;

        FOREACH_VIEW_MEMBER (m, v)
                if (m->health > MEMBER_OTHER && m->status.raft_index > index)
                        index = m->status.raft_index;
        return index;
}

static MemberHealth health_of(const ViewCluster *c, const ViewMember *m) {
        if (m->status.member_id != m->id || (c->list && m->status.cluster_id != c->list->cluster_id))
                return MEMBER_OTHER;
        if (m->status.leader == 0)
                return MEMBER_NO_LEADER;
        if (m->status.errors)
                return MEMBER_ALARM;
        return m->lag > VOTER_LAG_MAX ? MEMBER_LAGGING : MEMBER_HEALTHY;
}

/* The lag counts against the members that were asked before this one: their entries it must have by now. */
int inspect_member(const Inspector *in, View *v, ViewMember *m) {
        uint64_t index = newest_index(v);
        int r;

        if (!m->endpoint)
                return 0;

        etcd_status_done(&m->status);
        m->status = (EtcdStatus){};
        free(TAKE_PTR(m->error));

        m->health = MEMBER_NO_ANSWER;
        m->certificate_refused = false;

        if (v->cluster.source != LIST_OF_QUORUM) {
                r = inspect_liveness(in, m, /* try_peer_port= */ true);
                if (r <= 0)
                        return r;
        }

        r = etcd_status(in->etcd, m->endpoint, timeout_after(in, m->sign), &m->status, &m->error);
        if (r == -ECANCELED)
                return r;
        m->certificate_refused = r == -EKEYREJECTED;
        if (v->cluster.source == LIST_OF_QUORUM)
                m->silent = r < 0 && r != -EHOSTDOWN && etcd_error_is_transient(r);
        if (r < 0) {
                if (m->sign != SIGN_UNKNOWN && etcd_error_is_transient(r))
                        (void) fail(&m->error, r, "it is running, but its status needs a login, which needs a quorum");
                else
                        m->sign = SIGN_UNKNOWN;
                m->error = m->error ?: error_new("%s", strerror(-r));
                return 0;
        }

        if (!v->cluster.list) {
                m->id = m->status.member_id;
                m->learner = m->status.learner;
                m->vote_unknown = false;
        }
        m->lag = index > m->status.raft_applied_index ? index - m->status.raft_applied_index : 0;
        m->health = health_of(&v->cluster, m);
        if (member_works(m))
                v->cluster.leader = m->status.leader;
        return 0;
}

/* A member that was asked before those with newer entries is asked again, so that its lag is known. */
static int query_members(const Inspector *in, View *v) {
        uint64_t index;
        int r;

        FOREACH_VIEW_MEMBER (m, v) {
                if (m->skipped)
                        continue;

                r = inspect_member(in, v, m);
                if (r < 0)
                        return r;
        }

        index = newest_index(v);
        FOREACH_VIEW_MEMBER (m, v) {
                if (!member_answers(m) || m->status.raft_applied_index + m->lag >= index)
                        continue;

                r = inspect_member(in, v, m);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Returns how long the voters that have no leader may still need for an election; 0 if none can end. */
static uint64_t election_time(const View *v) {
        size_t leaderless = 0, led = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                leaderless += !m->learner && m->health == MEMBER_NO_LEADER;
                led += !m->learner && member_works(m);
        }
        if (v->cluster.source != LIST_OF_QUORUM || leaderless == 0 || leaderless + led <= view_voters(v) / 2)
                return 0;
        return led > view_voters(v) / 2 ? ELECTED_USEC : LEADER_TIMEOUT;
}

/* A quorum has just given the member list, so an election has begun since, and is no fault of a member. */
static int await_election(const Inspector *in, View *v) {
        uint64_t begun = now_boot();

        while (now_boot() - begun < election_time(v)) {
                int r;

                r = sleep_or_cancel(in->cancel_fd, ELECTION_POLL);
                if (r < 0)
                        return r;

                FOREACH_VIEW_MEMBER (m, v) {
                        if (!member_answers(m))
                                continue;

                        r = inspect_member(in, v, m);
                        if (r < 0)
                                return r;
                }
        }
        return 0;
}

/* A member that was rescued keeps its IDs. Beside the old cluster it has another leader, and a list without the old
 * members. */
static bool serves_apart(const Inspector *in, const View *v, const ViewMember *m) {
        _cleanup_(etcd_members_freep) EtcdMembers *own = NULL;

        FOREACH_VIEW_MEMBER (other, v) {
                if (!member_works(other) || other->learner || other->status.leader == m->status.leader)
                        continue;
                if (!own &&
                    etcd_member_list(in->etcd, m->endpoint, /* linearizable= */ false, PROBE_TIMEOUT, &own, NULL) < 0)
                        return false;
                if (!etcd_members_find_id(own, other->id))
                        return true;
        }
        return false;
}

/* It comes after the status of all: each question about alarms is a raft entry, and would appear as lag. */
static int query_alarms(const Inspector *in, View *v) {
        FOREACH_VIEW_MEMBER (m, v) {
                int r;

                if (!member_works(m) || m->learner)
                        continue;

                v->cluster.revision = m->status.revision;
                free(TAKE_PTR(v->cluster.alarms_error));
                r = etcd_alarms(in->etcd, m->endpoint, in->timeout, &v->cluster.alarms, &v->cluster.alarms_error);
                if (r >= 0) {
                        v->cluster.auth_off = etcd_auth_is_off(in->etcd);
                        return 0;
                }
                if (r == -ECANCELED)
                        return r;
        }
        return 0;
}

static bool is_url_of_member(const EtcdMembers *list, const char *url) {
        for (size_t i = 0; i < list->n; i++)
                if (strv_contains(list->items[i].client_urls, url))
                        return true;
        return false;
}

/* After a rescue or a restore the members that were left out may run again, as a cluster of their own. */
static int find_strangers(const Inspector *in, ViewCluster *c) {
        c->strangers = xcalloc(strv_length(c->endpoints) + 1, sizeof(ViewStranger));

        STRV_FOREACH (url, c->endpoints) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                ViewStranger *stranger = c->strangers + c->n_strangers;
                int r;

                if (is_url_of_member(c->list, *url))
                        continue;

                r = etcd_status(in->etcd, *url, PROBE_TIMEOUT, &status, NULL);
                if (r == -ECANCELED)
                        return r;
                if (r < 0 ||
                    (status.cluster_id == c->list->cluster_id && etcd_members_find_id(c->list, status.member_id)))
                        continue;

                *stranger = (ViewStranger){ xstrdup(*url), status.cluster_id, status.member_id };
                c->n_strangers++;
        }
        return 0;
}

int inspect_members(const Inspector *in, View *v) {
        int r;

        r = query_members(in, v);
        if (r < 0)
                return r;

        r = await_election(in, v);
        if (r < 0)
                return r;

        FOREACH_VIEW_MEMBER (m, v)
                if (v->cluster.source == LIST_OF_QUORUM && member_works(m) && serves_apart(in, v, m))
                        m->health = MEMBER_OTHER;

        r = query_alarms(in, v);
        if (r < 0)
                return r;

        return v->cluster.list ? find_strangers(in, &v->cluster) : 0;
}

int inspect_metrics(const Inspector *in, View *v) {
        FOREACH_VIEW_MEMBER (m, v) {
                int r;

                if (!member_works(m))
                        continue;

                /* A member may serve its metrics on another port. */
                r = etcd_metrics(in->etcd, m->endpoint, in->timeout, &m->metrics, NULL);
                if (r == -ECANCELED)
                        return r;
                m->has_metrics = r >= 0;
        }
        return 0;
}

void view_take_list(View *v, EtcdMembers *list) {
        assert(!v->cluster.list);

        v->cluster.list = list;
        v->cluster.source = LIST_OF_QUORUM;
        v->cluster.id_is_own = true;
        add_listed_members(&v->cluster);
}
