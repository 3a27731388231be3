/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "view.h"

#include "alarm-text.h"
#include "basic/advice.h"
#include "basic/names.h"

#define LINKED_VOTERS_MAX 16U /* the subsets of so many voters are tried */

void view_cluster_done(ViewCluster *c) {
        for (size_t i = 0; i < c->n_members; i++) {
                etcd_status_done(&c->members[i].status);
                free(c->members[i].endpoint);
                free(c->members[i].error);
        }
        for (size_t i = 0; i < c->n_strangers; i++)
                free(c->strangers[i].url);
        free(c->members);
        free(c->strangers);
        etcd_members_free(c->list);
        strv_free(c->endpoints);
        strv_free(c->assumed);
        free(c->error);
        free(c->alarms_error);
        free(c->data_error);
        *c = (ViewCluster){};
}

void view_hosts_done(View *v) {
        FOREACH_VIEW_HOST (h, v) {
                host_facts_done(&h->facts);
                free(h->error);
                free(h->admin.name);
                free(h->admin_error);
                survey_answer_done(&h->survey);
                free(h->survey_error);
                deephaven_facts_done(&h->deephaven);
                strv_free(h->journal);
                free(h->undo_error);
        }
        free(TAKE_PTR(v->hosts));
        v->n_hosts = 0;
}

void view_done(View *v) {
        FOREACH_ITEM (s, v, schedules) {
                free(s->node);
                free(s->description);
                free(s->refusal);
        }
        free(TAKE_PTR(v->schedules));
        v->n_schedules = 0;

        for (size_t i = 0; i < v->n_sides; i++) {
                strv_free(v->sides[i].members);
                free(v->sides[i].last_entry);
        }
        v->n_sides = 0;
        FOREACH_ITEM (node, v, further_nodes)
                deephaven_facts_done(node);
        v->n_further_nodes = 0;

        view_cluster_done(&v->cluster);
        view_hosts_done(v);
        strv_free(TAKE_PTR(v->awaited_running));
        membership_record_done(&v->removed);
        free(TAKE_PTR(v->installer_dir));
        installer_run_done(&v->installer_run);
        v->site = (SiteFacts){};
        v->pool = pool_free(v->pool);
}

ViewHost *view_host(const View *v, const char *address) {
        FOREACH_VIEW_HOST (h, v)
                if (streq(h->address, address))
                        return h;
        return NULL;
}

ViewHost *view_host_of_url(const View *v, const char *url, uint16_t *ret_port) {
        char address[ADDRESS_MAX];

        return address_from_url(url, address, ret_port) >= 0 ? view_host(v, address) : NULL;
}

ViewHost *view_this_host(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (h->this_host)
                        return h;
        return NULL;
}

const HostFacts *view_facts(const View *v, const char *address) {
        const ViewHost *h = view_host(v, address);

        return h && host_facts_known(&h->facts) ? &h->facts : NULL;
}

bool host_has_deephaven(const HostFacts *facts) {
        const char *script;
        json_t *present;

        json_object_foreach ((json_t *) facts->vendor_scripts, script, present)
                if (!json_is_true(present))
                        return false;
        return true;
}

/* Returns NULL unless all members that have answered have the same one. */
static const char *deephaven_of_members(const View *v) {
        const char *version = NULL;

        FOREACH_VIEW_HOST (h, v) {
                if (h->role != ROLE_MEMBER || !host_facts_known(&h->facts))
                        continue;
                if (!h->facts.deephaven_version || (version && !streq(version, h->facts.deephaven_version)))
                        return NULL;

                version = h->facts.deephaven_version;
        }
        return version;
}

const char *view_node_lacks(const View *v, const ViewHost *h) {
        const char *of_members = deephaven_of_members(v), *own = h->facts.deephaven_version;

        if (!host_has_deephaven(&h->facts))
                return "has no Deephaven yet";
        if (h->survey.etcd.no_program || h->survey.etcd.no_account)
                return h->survey.etcd.no_program ? "has no etcd yet" : "has no user for etcd yet";

        /* An installer that upgrades may switch the members only in its last run. */
        if (of_members && own && !streq(own, of_members) && !(v->job.after_installer && v->job.may_upgrade))
                return "has a different Deephaven version from the members";
        return NULL;
}

const char *view_node_unready(const View *v, const ViewHost *h) {
        if (view_node_lacks(v, h) || (deephaven_of_members(v) && h->facts.deephaven_version && h->survey.etcd.version))
                return view_node_lacks(v, h);
        return "is not known to have the members' Deephaven and etcd";
}

bool view_awaits_installer(const View *v, const ViewHost *h) {
        return v->job.before_installer && h->role == ROLE_JOINING && view_node_lacks(v, h);
}

const TlsFacts *view_member_tls(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);

        if (!m || member_never_started(m) || h->role == ROLE_LEAVING || h->role == ROLE_LEFT)
                return NULL;
        if (v->scratch && h->role == ROLE_JOINING)
                return NULL;

        return h->facts.tls;
}

const ViewHost *view_client_verifier(const View *v, const ViewHost *h) {
        if (!view_member_tls(v, h) || !h->facts.tls->client.trust)
                return NULL;

        FOREACH_VIEW_HOST (other, v)
                if (view_member_tls(v, other) && streq(other->facts.tls->client.trust, h->facts.tls->client.trust))
                        return other;
        return NULL;
}

const ViewHost *view_newest_backup(const View *v) {
        const ViewHost *newest = NULL;

        FOREACH_VIEW_HOST (h, v)
                if (h->facts.backup.usec > (newest ? newest->facts.backup.usec : 0))
                        newest = h;
        return newest;
}

ViewMember *view_member_at(const View *v, const char *address) {
        FOREACH_VIEW_MEMBER (m, v)
                if (address && streq(member_address(m), address))
                        return m;
        return NULL;
}

ViewMember *view_member_by_id(const View *v, uint64_t id) {
        FOREACH_VIEW_MEMBER (m, v)
                if (id != 0 && m->id == id)
                        return m;
        return NULL;
}

ViewMember *view_member_by_peer(const View *v, const char *peer_url) {
        FOREACH_VIEW_MEMBER (m, v)
                if (peer_url && streq(m->peer_url, peer_url))
                        return m;
        return NULL;
}

static const char *keep_string(ViewCluster *c, const char *s) {
        strv_append(&c->assumed, s ?: "");

        return s ? c->assumed[strv_length(c->assumed) - 1] : NULL;
}

ViewMember *view_assume_member(View *v, const char *name, const char *peer_url, const char *endpoint) {
        ViewCluster *c = &v->cluster;
        ViewMember *m;
        char host[HOST_MAX];
        uint16_t port;

        c->members = xreallocarray(c->members, c->n_members + 1, sizeof(ViewMember));
        m = c->members + c->n_members++;
        *m = (ViewMember){};

        m->name = keep_string(c, name);
        m->peer_url = keep_string(c, peer_url);
        if (address_from_url(peer_url ?: "", m->address, &port) < 0)
                m->address[0] = '\0';

        if (endpoint || host_from_url(peer_url ?: "", host, &port) >= 0) {
                m->endpoint = endpoint ? xstrdup(endpoint) : address_url(host, DH_ETCD_CLIENT_PORT);
                m->health = MEMBER_NO_ANSWER;
        }

        return m;
}

const char *member_label(const ViewMember *m) {
        if (m->address[0])
                return m->address;
        if (m->name && m->name[0])
                return m->name;
        if (m->peer_url)
                return m->peer_url;
        return m->endpoint ?: "a member";
}

/* A node whose vote is unknown counts only if it is silent. If it ran and had a vote that makes a majority, there would
 * be a leader. */
static bool counts_as_voter(const ViewMember *m) {
        return !m->learner && (!m->vote_unknown || m->silent);
}

size_t view_voters(const View *v) {
        size_t n = 0;

        FOREACH_VIEW_MEMBER (m, v)
                n += counts_as_voter(m);
        return n;
}

size_t view_voters_alive(const View *v) {
        size_t n = 0;

        FOREACH_VIEW_MEMBER (m, v)
                n += counts_as_voter(m) && !m->silent && m->health != MEMBER_NOT_STARTED;
        return n;
}

bool view_majority_is_alive(const View *v) {
        return view_voters_alive(v) > view_voters(v) / 2;
}

bool view_quorum_is_lost(const View *v) {
        if (v->cluster.source == LIST_OF_QUORUM || (v->cluster.source == LIST_NONE && !v->cluster.assumed))
                return false;

        FOREACH_VIEW_MEMBER (m, v)
                if (counts_as_voter(m) && m->sign == SIGN_LEADER)
                        return false;
        return !view_majority_is_alive(v);
}

uint64_t member_quota(const ViewMember *m, const HostFacts *facts) {
        if (m->has_metrics)
                return m->metrics.quota ?: UINT64_MAX;
        return facts ? host_facts_quota(facts) : UINT64_MAX;
}

uint64_t view_db_size(const View *v) {
        uint64_t size = 0;

        FOREACH_VIEW_MEMBER (m, v)
                if (member_answers(m) && m->status.db_size > size)
                        size = m->status.db_size;
        return size;
}

/* ---- fault tolerance ---- */

static bool misses_peer(const ViewMember *m, const ViewMember *peer) {
        if (!m->has_metrics)
                return false;

        for (size_t i = 0; i < m->metrics.n_active_peers; i++)
                if (m->metrics.active_peers[i] == peer->id)
                        return false;
        return true;
}

/* Returns the result of the member's own try of that peer, or NULL if its host has made none. */
static const PeerResult *find_try(const View *v, const ViewMember *m, const ViewMember *peer) {
        const ViewHost *h = view_host(v, m->address);

        for (size_t i = 0; h && i < h->survey.n_peers; i++)
                if (streq(h->survey.peers[i].url, peer->peer_url))
                        return h->survey.peers + i;
        return NULL;
}

/* etcd's messages travel both ways if one of the two can connect. A try counts more than the metrics: etcd 3.5 may take
 * a connected peer for lost until it is restarted, and a lost one for connected as long as its own dial hangs. */
static bool are_linked(const View *v, const ViewMember *a, const ViewMember *b) {
        const PeerResult *there = find_try(v, a, b), *back = find_try(v, b, a);

        if (a == b || (there && !there->error) || (back && !back->error))
                return true;
        if (there && back)
                return false;

        return !misses_peer(a, b) && !misses_peer(b, a);
}

/* Returns whether one of the voters whose bits are set reaches enough of the others to lead them. */
static bool can_elect(const View *v, const ViewMember *const *voters, size_t n, unsigned alive, size_t quorum) {
        for (size_t i = 0; i < n; i++) {
                size_t votes = 0;

                for (size_t k = 0; k < n; k++)
                        votes += (alive >> i & 1) && (alive >> k & 1) && are_linked(v, voters[i], voters[k]);
                if (votes >= quorum)
                        return true;
        }
        return false;
}

bool view_has_voters_apart(const View *v) {
        FOREACH_VIEW_MEMBER (a, v)
                FOREACH_VIEW_MEMBER (b, v)
                        if (!a->learner && !b->learner && member_works(a) && member_works(b) && !are_linked(v, a, b))
                                return true;
        return false;
}

size_t view_fault_tolerance(const View *v) {
        size_t quorum = view_voters(v) / 2 + 1, n = 0, tolerance;
        const ViewMember *working[LINKED_VOTERS_MAX];

        FOREACH_VIEW_MEMBER (m, v) {
                if (m->learner || !member_works(m))
                        continue;
                if (n < ELEMENTSOF(working))
                        working[n] = m;
                n++;
        }
        if (n <= quorum)
                return 0;

        tolerance = n - quorum;
        if (n > ELEMENTSOF(working))
                return tolerance;

        for (unsigned alive = 0; alive < 1U << n; alive++) {
                size_t failed = n - (size_t) __builtin_popcount(alive);

                if (failed <= tolerance && !can_elect(v, working, n, alive, quorum))
                        tolerance = failed > 0 ? failed - 1 : 0;
        }
        return tolerance;
}

/* ---- alarms ---- */

static const char *name_of_member(uint64_t id, const void *userdata) {
        const ViewMember *m = view_member_by_id(userdata, id);

        return m && !member_never_started(m) ? m->name : NULL;
}

static const char *address_of_member(uint64_t id, const void *userdata) {
        const ViewMember *m = view_member_by_id(userdata, id);

        return m ? member_address(m) : NULL;
}

Error *view_explain_alarms(const View *v, bool by_address) {
        return alarms_explain(&v->cluster.alarms, v->cluster.revision, by_address ? address_of_member : name_of_member,
                              v);
}

Advice *view_advise_option(const View *v, const char *option, const char *purpose) {
        JobCommand command = v->job.request;

        if (!command.verb)
                return advise_text("%s, use --%s", purpose, option);

        command.extra = option;
        return advise_job(/* host= */ NULL,
                          command.options.installer_dir ? PURPOSE("%s (this may stop Deephaven)", purpose) : purpose,
                          &command);
}
