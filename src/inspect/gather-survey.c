/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Tells each host what to try, and keeps its answer. */

#include "gather.h"

#include "basic/error.h"
#include "basic/threads.h"
#include "installation.h"
#include "installed-etcd.h"
#include "rejection.h"

typedef struct Survey {
        View *view;
        SurveyFlags flags;
        const char *job;
        const InspectedHost *asked;
        int result;
} Survey;

/* A member without a leader still shows whether its peer port can be reached. */
static bool runs(const ViewMember *m) {
        return m && m->peer_url && m->health > MEMBER_OTHER;
}

static bool has_not_started(const View *v, const ViewHost *h) {
        return h->role == ROLE_JOINING && !runs(view_member_at(v, h->address));
}

/* Another job may be about to start etcd on a host that it has locked, so no listener takes the ports there. */
static bool listens(const View *v, const ViewHost *h) {
        return has_not_started(v, h) && host_facts_known(&h->facts) &&
               (!h->facts.lock.job || streq(h->facts.lock.job, v->job.id));
}

static bool is_in_scratch_cluster(const View *v, const char *address) {
        const ViewHost *h = view_host(v, address);

        return v->scratch && h && h->role == ROLE_JOINING && !has_not_started(v, h);
}

/* In a rehearsal no member is restarted, so none accepts a new CA yet. A member then tries the new node with the trust
 * that it would have. The new node tries only the way to the member, and its certificate at its own port. */
static void add_member_as_peer(SurveyRequest *request, const View *v, const ViewHost *from, const ViewMember *to) {
        const char *trust = v->scratch ? v->scratch->peer_trust : NULL;
        bool from_scratch = is_in_scratch_cluster(v, from->address), to_scratch = is_in_scratch_cluster(v, to->address);
        bool tls = !has_not_started(v, from) && !(trust && from_scratch && !to_scratch);

        if (streq(to->address, from->address) && !from_scratch)
                return;

        request->peers[request->n_peers++] = (SurveyPeer){
                .url = to->peer_url,
                .tls = tls,
                .trust = to_scratch && !from_scratch ? trust : NULL,
        };
}

static void add_port_of_new_node(SurveyRequest *request, const View *v, const ViewHost *node, uint16_t port,
                                 bool measure) {
        const char *url = pool_take(&request->pool, address_url(node->address, port));

        request->peers[request->n_peers++] =
                (SurveyPeer){ .url = url, .listener = listens(v, node), .measure = measure };
}

/* A member may serve its clients only at another address, which a new node need not reach from its own. */
static void add_client_port_of_member(SurveyRequest *request, const View *v, const ViewMember *m) {
        const EtcdMember *entry = etcd_members_find_id(v->cluster.list, m->id);
        const ViewHost *host = view_host(v, m->address);

        if (!entry || !host || host->role != ROLE_MEMBER || !host_facts_listens(&host->facts, DH_ETCD_CLIENT_PORT))
                return;

        STRV_FOREACH (url, entry->client_urls) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (address_from_url(*url, address, &port) < 0)
                        continue;
                if (streq(address, m->address) && port == DH_ETCD_CLIENT_PORT) {
                        request->peers[request->n_peers++] = (SurveyPeer){ .url = *url };
                        return;
                }
        }
}

static bool measures_speed(const Survey *s, const ViewHost *h) {
        const ViewMember *m = view_member_at(s->view, h->address);

        return (s->flags & SURVEY_LINK_SPEED) && m && m->id == s->view->cluster.leader;
}

static bool is_peer(const Survey *s, const ViewHost *h) {
        if (s->flags & SURVEY_NO_PEERS)
                return false;
        if (has_not_started(s->view, h))
                return s->flags & SURVEY_NEW_NODES;

        return runs(view_member_at(s->view, h->address)) && h->facts.has_config;
}

static bool tries_client_ports(const Survey *s, const ViewHost *h) {
        return h->this_host || is_peer(s, h);
}

/* Each present or future member tries the peer port of every other. The client port is tried in both directions between
 * each new node and the others, and from this host, which sends the job's requests to etcd. */
static void list_peers(const Survey *s, const ViewHost *from, SurveyRequest *request) {
        const View *v = s->view;

        request->peers = pool_calloc(&request->pool, 2 * (v->cluster.n_members + v->n_hosts), sizeof(SurveyPeer));

        FOREACH_VIEW_MEMBER (m, v) {
                if (!is_peer(s, from) || !runs(m))
                        continue;

                add_member_as_peer(request, v, from, m);
                if (has_not_started(v, from))
                        add_client_port_of_member(request, v, m);
        }

        FOREACH_VIEW_HOST (node, v) {
                if (!(s->flags & SURVEY_NEW_NODES) || node == from || !has_not_started(v, node))
                        continue;

                if (is_peer(s, from))
                        add_port_of_new_node(request, v, node, DH_ETCD_PEER_PORT, measures_speed(s, from));
                if (tries_client_ports(s, from))
                        add_port_of_new_node(request, v, node, DH_ETCD_CLIENT_PORT, /* measure= */ false);
        }
}

static int count_connections(const Survey *s, const ViewHost *node) {
        int connections = 0;

        FOREACH_VIEW_HOST (h, s->view)
                if (h != node && host_facts_known(&h->facts))
                        connections += is_peer(s, h) + tries_client_ports(s, h);
        return connections;
}

static bool would_refuse(const View *v, const ViewMember *m, const ViewHost *from) {
        return is_in_scratch_cluster(v, from->address) && !m->learner && v->scratch->members_refuse_clients;
}

/* Clients do not try endpoints that are known not to answer: other checks report those members. */
static void describe_clients(const Survey *s, const ViewHost *from, Pool **pool, SurveyFolders *ret) {
        const View *v = s->view;
        char **skip = pool_calloc(pool, v->cluster.n_members + v->n_hosts + 1, sizeof(char *));
        char **scratch = pool_calloc(pool, v->n_hosts + 1, sizeof(char *));
        SurveyVerifier *verifiers = pool_calloc(pool, v->n_hosts, sizeof(SurveyVerifier));

        *ret = (SurveyFolders){
                .skip = skip,
                .verifiers = verifiers,
                .login = v->cluster.source == LIST_OF_QUORUM,
                .logins = s->flags & SURVEY_KNOWN_LOGINS ? *s->asked->logins : NULL,
        };
        if (v->scratch) {
                ret->scratch.addresses = scratch;
                ret->scratch.port = v->scratch->client_port;
        }

        FOREACH_VIEW_MEMBER (m, v)
                if ((!member_answers(m) || would_refuse(v, m, from)) && member_address(m))
                        *skip++ = m->address;
        FOREACH_VIEW_HOST (h, v) {
                if (view_client_verifier(v, h) == h && !is_in_scratch_cluster(v, from->address))
                        verifiers[ret->n_verifiers++] = (SurveyVerifier){ h->address, h->facts.tls->client.trust };
                if (has_not_started(v, h) || (v->after_undo && h->role == ROLE_LEFT))
                        *skip++ = h->address;
                if (is_in_scratch_cluster(v, h->address))
                        *scratch++ = h->address;
        }
}

static const char *etcd_account(const View *v, const ViewHost *node) {
        if (node->facts.unit.user)
                return node->facts.unit.user;

        FOREACH_VIEW_HOST (h, v)
                if (h->facts.unit.user && view_member_at(v, h->address))
                        return h->facts.unit.user;
        return NULL;
}

/* Returns the folder whose syncs a member's writes wait for. A new node gets the vendor's. */
static const char *folder_to_time(const View *v, const ViewHost *h, Pool **pool) {
        if (h->role == ROLE_JOINING)
                return pool_format(pool, DH_ETCD_DATA_PARENT "/%s", v->job.vendor_cluster_id ?: "ID");
        if (!view_member_at(v, h->address))
                return NULL;
        return h->facts.config.wal_dir ?: h->facts.data_directory.path;
}

static int ask_host(const Survey *s, const ViewHost *host, SurveyAnswer *ret, Error **reterr) {
        const SurveyListener listener = { host->address, count_connections(s, host) };
        bool waits = (s->flags & SURVEY_NEW_NODES) && has_not_started(s->view, host);
        SurveyFolders clients;
        _cleanup_(survey_request_done) SurveyRequest request = {
                .listen = waits && listens(s->view, host) ? &listener : NULL,
                .clients = &clients,
                .configure = s->asked->configure,
                .after_undo = s->view->after_undo,
                .package = s->flags & SURVEY_VENDOR_FILES,
                .cnf = s->flags & SURVEY_VENDOR_FILES,
        };

        if (waits || is_in_scratch_cluster(s->view, host->address)) {
                request.etcd = host_facts_etcd(&installed_etcd_source(s->view, host)->facts);
                request.account = etcd_account(s->view, host);
        } else if (s->flags & SURVEY_INSTALLED_ETCD)
                request.etcd = host_facts_etcd(&host->facts);

        if (s->flags & SURVEY_NEW_NODES)
                request.syncs = folder_to_time(s->view, host, &request.pool);

        describe_clients(s, host, &request.pool, &clients);

        list_peers(s, host, &request);

        return host_survey(s->asked->client, request.configure || request.after_undo ? s->job : NULL, &request, ret,
                           reterr);
}

/* Each login costs a member a bcrypt hash, which is most of a survey's time. */
static void remember_logins(const InspectedHost *h, const SurveyAnswer *answer) {
        json_decref(*h->logins);
        *h->logins = json_object();
        FOREACH_ITEM (client, answer, clients)
                if (client->logged_in && client->stamp)
                        (void) json_object_set_new(*h->logins, client->folder, json_string(client->stamp));
}

static int survey_host(const Survey *s) {
        const InspectedHost *h = s->asked;
        ViewHost *host = view_host(s->view, h->address);
        int r;

        if (!host || !host_facts_known(&host->facts))
                return 0;
        if (has_not_started(s->view, host) && !(s->flags & (SURVEY_NEW_NODES | SURVEY_WAITING_NODES)))
                return 0;

        survey_answer_done(&host->survey);
        free(TAKE_PTR(host->survey_error));
        host->survey_times.sent = now_boot();
        r = ask_host(s, host, &host->survey, &host->survey_error);
        host->survey_times.answered = now_boot();
        if (r == -ECANCELED)
                return r;
        if (r < 0) {
                host->survey_error = host->survey_error ?: error_new("%s", strerror(-r));
                return 0;
        }

        remember_logins(h, &host->survey);
        return 0;
}

static bool may_have_rejected(const View *v, const ViewHost *to) {
        uint16_t port;

        FOREACH_VIEW_HOST (from, v) {
                FOREACH_ITEM (peer, &from->survey, peers)
                        if (peer->error && !peer->refused && !peer->silent &&
                            view_host_of_url(v, peer->url, &port) == to)
                                return true;

                FOREACH_ITEM (client, &from->survey, clients)
                        FOREACH_ITEM (at, client, endpoints)
                                if (at->error && !at->silent && view_host_of_url(v, at->url, &port) == to)
                                        return true;
        }
        return false;
}

/* Only the etcd that has rejected a connection knows why. */
static int gather_journals(const InspectedHosts *hosts, View *v) {
        FOREACH_ITEM (h, hosts, items) {
                ViewHost *host = view_host(v, h->address);
                int r;

                if (!host || !host_facts_known(&host->facts))
                        continue;

                strv_free(TAKE_PTR(host->journal));
                if (!may_have_rejected(v, host))
                        continue;

                r = rejection_read_journal(h->client, &host->journal);
                if (r < 0)
                        return r;
        }
        return 0;
}

static void run_survey(void *item) {
        Survey *s = item;

        s->result = survey_host(s);
}

int inspect_survey(const InspectedHosts *hosts, const char *job, SurveyFlags flags, View *v) {
        _cleanup_free_ Survey *surveys = NULL;

        if (!v->cluster.list) /* nothing is known that an answer could be compared with */
                return 0;

        if ((flags & (SURVEY_VENDOR_FILES | SURVEY_NEW_NODES)) && !v->installer_dir)
                v->installer_dir = find_installer_dir();

        surveys = xcalloc(hosts->n_items + 1, sizeof(Survey));

        for (size_t i = 0; i < hosts->n_items; i++)
                surveys[i] = (Survey){ .view = v, .flags = flags, .job = job, .asked = hosts->items + i };
        run_in_parallel(run_survey, surveys, hosts->n_items, sizeof(Survey));

        for (size_t i = 0; i < hosts->n_items; i++)
                if (surveys[i].result < 0)
                        return surveys[i].result;

        installed_etcd_check_guesses(v);
        return gather_journals(hosts, v);
}
