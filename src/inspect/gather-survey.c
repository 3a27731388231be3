/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Tells each host what to try, and keeps its answer. */

#include "gather.h"

#include "basic/error.h"
#include "basic/threads.h"
#include "cnf-compare.h"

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
        return has_not_started(v, h) && h->facts.answer && (!h->facts.lock.job || streq(h->facts.lock.job, v->job.id));
}

static int add_peer(json_t *peers, json_t *peer) {
        return json_array_append_new(peers, peer) < 0 ? -ENOMEM : 0;
}

static bool is_in_scratch_cluster(const View *v, const char *address) {
        const ViewHost *h = view_host(v, address);

        return v->scratch && h && h->role == ROLE_JOINING;
}

/* In a rehearsal no member is restarted, so none accepts a new CA yet. A member then tries the new node with the trust
 * that it would have. The new node tries only the way to the member, and its certificate at its own port. */
static int add_member_as_peer(json_t *peers, const View *v, const ViewHost *from, const ViewMember *to) {
        const char *trust = v->scratch ? v->scratch->peer_trust : NULL;
        bool from_scratch = is_in_scratch_cluster(v, from->address), to_scratch = is_in_scratch_cluster(v, to->address);
        bool tls = !has_not_started(v, from) && !(trust && from_scratch && !to_scratch);

        if (streq(to->address, from->address) && !from_scratch)
                return 0;

        return add_peer(peers, json_pack("{ss sb sb ss*}", "url", to->peer_url, "tls", (int) tls, "listener", 0,
                                         "trust", to_scratch && !from_scratch ? trust : NULL));
}

static int add_port_of_new_node(json_t *peers, const View *v, const ViewHost *node, uint16_t port, bool measure) {
        _cleanup_free_ char *url = address_url(node->address, port);

        return add_peer(peers, json_pack("{ss sb sb sb}", "url", url, "tls", 0, "listener", (int) listens(v, node),
                                         "measure", (int) measure));
}

static bool tries_client_ports(const Survey *s, const ViewHost *h) {
        return h->this_host || (s->flags & SURVEY_CLIENT_PORTS);
}

static bool measures_speed(const Survey *s, const ViewHost *h) {
        const ViewMember *m = view_member_at(s->view, h->address);

        return (s->flags & SURVEY_LINK_SPEED) && m && m->id == s->view->cluster.leader;
}

static bool is_peer(const Survey *s, const ViewHost *h) {
        if (has_not_started(s->view, h))
                return s->flags & SURVEY_NEW_NODES;

        return runs(view_member_at(s->view, h->address)) && h->facts.has_config;
}

/* Each present or future member tries the peer port of every other. This host, which asks etcd, also tries the client
 * port of the new nodes. */
static int list_peers(const Survey *s, const ViewHost *from, json_t *peers) {
        const View *v = s->view;
        int r;

        FOREACH_VIEW_MEMBER (m, v) {
                if (!is_peer(s, from) || !runs(m))
                        continue;

                r = add_member_as_peer(peers, v, from, m);
                if (r < 0)
                        return r;
        }

        FOREACH_VIEW_HOST (node, v) {
                if (!(s->flags & SURVEY_NEW_NODES) || node == from || !has_not_started(v, node))
                        continue;

                r = is_peer(s, from) ? add_port_of_new_node(peers, v, node, DH_ETCD_PEER_PORT, measures_speed(s, from))
                                     : 0;
                if (r < 0)
                        return r;

                r = tries_client_ports(s, from)
                            ? add_port_of_new_node(peers, v, node, DH_ETCD_CLIENT_PORT, /* measure= */ false)
                            : 0;
                if (r < 0)
                        return r;
        }
        return 0;
}

static json_t *listener_request(const Survey *s, const ViewHost *node) {
        int connections = 0;

        if (!(s->flags & SURVEY_NEW_NODES) || !listens(s->view, node))
                return NULL;

        FOREACH_VIEW_HOST (h, s->view)
                if (h != node && h->facts.answer)
                        connections += is_peer(s, h) + tries_client_ports(s, h);
        return json_pack("{ss si}", "address", node->address, "connections", connections);
}

static json_t *scratch_request(const View *v) {
        json_t *addresses;

        if (!v->scratch)
                return NULL;

        addresses = json_array();
        FOREACH_VIEW_HOST (h, v)
                if (is_in_scratch_cluster(v, h->address))
                        (void) json_array_append_new(addresses, json_string(h->address));
        return json_pack("{so si}", "addresses", addresses, "port", (int) v->scratch->client_port);
}

static bool would_refuse(const View *v, const ViewMember *m, const ViewHost *from) {
        return is_in_scratch_cluster(v, from->address) && !m->learner && v->scratch->members_refuse_clients;
}

/* Clients do not try endpoints that are known not to answer: other checks report those members. */
static json_t *clients_request(const View *v, const ViewHost *from, json_t *logins) {
        _cleanup_json_ json_t *skip = json_array();

        FOREACH_VIEW_MEMBER (m, v)
                if ((!member_answers(m) || would_refuse(v, m, from)) && member_address(m) &&
                    json_array_append_new(skip, json_string(m->address)) < 0)
                        return NULL;
        FOREACH_VIEW_HOST (h, v)
                if (has_not_started(v, h) && json_array_append_new(skip, json_string(h->address)) < 0)
                        return NULL;

        return json_pack("{sO sb sO* so*}", "skip", skip, "login", v->cluster.source == LIST_OF_QUORUM, "logins",
                         logins, "scratch", scratch_request(v));
}

/* A new node has no unit yet. The vendor's script will make it the same one as on the members. */
static const char *etcd_program(const View *v, const ViewHost *node) {
        if (node->facts.unit.program)
                return node->facts.unit.program;

        FOREACH_VIEW_HOST (h, v)
                if (h->facts.unit.program && view_member_at(v, h->address))
                        return h->facts.unit.program;
        return NULL;
}

static int ask_host(const Survey *s, const InspectedHost *h, const ViewHost *host, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *peers = json_array(), *listen = listener_request(s, host);
        _cleanup_json_ json_t *clients =
                clients_request(s->view, host, s->flags & SURVEY_KNOWN_LOGINS ? *h->logins : NULL);
        bool vendor_files = s->flags & SURVEY_VENDOR_FILES,
             new_node = is_in_scratch_cluster(s->view, host->address) ||
                        ((s->flags & SURVEY_NEW_NODES) && has_not_started(s->view, host));
        int r;

        if (!peers || !clients)
                return -ENOMEM;

        r = list_peers(s, host, peers);
        if (r < 0)
                return r;

        const SurveyRequest request = {
                .peers = peers,
                .listen = listen,
                .clients = clients,
                .configure = h->configure,
                .etcd = new_node ? etcd_program(s->view, host) : NULL,
                .package = vendor_files,
                .cnf = vendor_files,
        };
        return host_survey(h->client, s->flags & SURVEY_FUTURE_FILES ? s->job : NULL, &request, ret, reterr);
}

/* Each login costs a member a bcrypt hash, which is most of a survey's time. */
static void remember_logins(const InspectedHost *h, const json_t *answer) {
        json_t *client;
        size_t i;

        json_decref(*h->logins);
        *h->logins = json_object();
        json_array_foreach (json_object_get(answer, "clients"), i, client)
                if (json_is_true(json_object_get(client, "logged_in")) && json_get_string(client, "stamp"))
                        (void) json_object_set(*h->logins, json_get_string(client, "folder"),
                                               json_object_get(client, "stamp"));
}

static int survey_host(const Survey *s) {
        const InspectedHost *h = s->asked;
        ViewHost *host = view_host(s->view, h->address);
        json_t *answer = NULL;
        int r;

        if (!host || !host->facts.answer)
                return 0;
        if (has_not_started(s->view, host) && !(s->flags & (SURVEY_NEW_NODES | SURVEY_WAITING_NODES)))
                return 0;

        view_survey_done(&host->survey);
        r = ask_host(s, h, host, &answer, &host->survey.error);
        if (r == -ECANCELED || r == -ENOMEM)
                return r;
        if (r < 0) {
                host->survey.error = host->survey.error ?: strdup(strerror(-r));
                return host->survey.error ? 0 : -ENOMEM;
        }

        remember_logins(h, answer);
        return view_survey_read(answer, &host->survey);
}

static bool installer_cnf_is_current(const InspectedHosts *hosts, const View *v) {
        _cleanup_free_ char *path = v->installer_dir ? format("%s/" CNF_FILE, v->installer_dir) : NULL;
        _cleanup_(cnf_status_done) CnfStatus cnf = {};
        _cleanup_strv_ char **members = NULL;

        FOREACH_VIEW_MEMBER (m, v)
                if (!member_address(m) || strv_append(&members, m->address) < 0)
                        return false;
        return path && inspect_cnf(hosts, path, members, /* was_removed= */ NULL, &cnf) >= 0 &&
               !cnf_status_differs(&cnf) && !cnf.unresolved;
}

static void run_survey(void *item) {
        Survey *s = item;

        s->result = survey_host(s);
}

int inspect_survey(const InspectedHosts *hosts, const char *job, SurveyFlags flags, View *v) {
        _cleanup_free_ Survey *surveys = NULL;

        if (!v->cluster.list) /* nothing is known that an answer could be compared with */
                return 0;

        if ((flags & SURVEY_VENDOR_FILES) && !v->installer_dir) {
                v->installer_dir = find_installer_dir();
                v->installer_cnf_is_current = installer_cnf_is_current(hosts, v);
        }

        surveys = calloc(hosts->n_items + 1, sizeof(Survey));
        if (!surveys)
                return -ENOMEM;

        for (size_t i = 0; i < hosts->n_items; i++)
                surveys[i] = (Survey){ .view = v, .flags = flags, .job = job, .asked = hosts->items + i };
        run_in_parallel(run_survey, surveys, hosts->n_items, sizeof(Survey));

        for (size_t i = 0; i < hosts->n_items; i++)
                if (surveys[i].result < 0)
                        return surveys[i].result;
        return 0;
}
