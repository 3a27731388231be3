/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether every pair of present and future voters can exchange full-sized packets, and accepts each other's
 * certificate. */

#include "basic/advice.h"
#include "basic/firewall.h"
#include "inspect/rejection.h"
#include "subjects.h"

static bool has_not_started(const View *v, const ViewHost *h) {
        const ViewMember *m = h ? view_member_at(v, h->address) : NULL;

        return h && h->role == ROLE_JOINING && !(m && m->health > MEMBER_OTHER);
}

/* Returns true if the attempt was refused, and the new node's listener may not have been running at that time. */
static bool may_have_missed_listener(const View *v, const ViewHost *from, const ViewHost *to, const PeerResult *peer) {
        if (!peer->refused || !has_not_started(v, to) || !to->survey.listened)
                return false;

        return !surveys_overlap(to->survey_times, from->survey_times);
}

/* A member needs the client port of the others only for its client directories, and only if it stays. */
static bool needs_client_ports(const ViewHost *h) {
        return h->this_host || h->role == ROLE_JOINING || (h->role != ROLE_LEAVING && h->survey.n_clients > 0);
}

/* Returns the host that `from` cannot reach by this attempt, if either of them is a new node; else NULL. */
static const ViewHost *find_blocked(const View *v, const ViewHost *from, const PeerResult *peer, uint16_t *ret_port) {
        const ViewHost *to = view_host_of_url(v, peer->url, ret_port);

        if (!peer->error || !to || (!has_not_started(v, from) && !has_not_started(v, to)))
                return NULL;
        if (*ret_port == DH_ETCD_CLIENT_PORT && !needs_client_ports(from))
                return NULL;
        /* Without a listener there, a refusal says nothing. The gate tries the running etcd. */
        if (peer->refused && has_not_started(v, to) && !to->survey.listened)
                return NULL;
        if (may_have_missed_listener(v, from, to, peer))
                return NULL;
        return to;
}

static uint16_t peer_port_of(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);
        char address[ADDRESS_MAX];
        uint16_t port;

        if (has_not_started(v, h) || !m || !m->peer_url || address_from_url(m->peer_url, address, &port) < 0)
                return DH_ETCD_PEER_PORT;
        return port;
}

/* The blocked connections to one host. */
typedef struct BlockedPaths {
        const ViewHost *first_source;
        const char *first_error;
        uint16_t first_port;
        char **sources; /* of all paths */
        char **others;  /* "port 2379 from A and B", for the paths other than the first */
        bool both_ports;
} BlockedPaths;

static void blocked_paths_done(BlockedPaths *paths) {
        strv_free(paths->sources);
        strv_free(paths->others);
}

static void collect_port(const View *v, const ViewHost *to, uint16_t wanted, BlockedPaths *paths) {
        _cleanup_free_ char *names = NULL;
        _cleanup_strv_ char **sources = NULL;

        FOREACH_VIEW_HOST (from, v)
                FOREACH_ITEM (peer, &from->survey, peers) {
                        uint16_t port;

                        if (!host_facts_known(&from->facts) || find_blocked(v, from, peer, &port) != to)
                                continue;
                        if (port != wanted)
                                continue;

                        strv_append_once(&paths->sources, from->address);

                        if (!paths->first_source) {
                                paths->first_source = from;
                                paths->first_error = peer->error;
                                paths->first_port = port;
                        } else
                                strv_append(&sources, from->address);
                }
        if (!sources)
                return;

        paths->both_ports |= wanted != paths->first_port;
        names = strv_join_and(sources);

        strv_appendf(&paths->others, "port %u from %s", wanted, names);
}

/* Before a new node has started, the connections to and from it are tried without TLS. A refusal shows only a few
 * findings, so one finding lists all blocked connections to a host. */
void check_new_node_paths(Examiner *e, const ViewHost *to) {
        _cleanup_(blocked_paths_done) BlockedPaths paths = {};
        _cleanup_free_ char *sources = NULL, *others = NULL;
        uint16_t peer_port = peer_port_of(e->view, to);

        collect_port(e->view, to, peer_port, &paths);

        collect_port(e->view, to, DH_ETCD_CLIENT_PORT, &paths);
        if (!paths.first_source)
                return;

        sources = strv_join_and(paths.sources);
        others = strv_join(paths.others, ", and ");

        finding_add(e, to->address, NULL, "port %u is unreachable from %s (%s), so etcd could not connect either%s%s",
                    paths.first_port, paths.first_source->address, paths.first_error, *others ? ". Also blocked: " : "",
                    others,
                    advise_text("Open %s in the firewalls for connections to %s from %s",
                                paths.both_ports ? PURPOSE("ports %u and %u", DH_ETCD_CLIENT_PORT, peer_port)
                                                 : PURPOSE("port %u", paths.first_port),
                                to->address, sources),
                    firewall_advise(to->address, to->facts.firewall, paths.first_port));
}

bool view_may_have_missed_listener(const View *v, const ViewHost *from) {
        uint16_t port;

        FOREACH_ITEM (peer, &from->survey, peers)
                if (may_have_missed_listener(v, from, view_host_of_url(v, peer->url, &port), peer))
                        return true;
        return false;
}

void check_new_node_paths_unknown(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (peer, &h->survey, peers) {
                uint16_t port;
                const ViewHost *to = view_host_of_url(e->view, peer->url, &port);

                if (may_have_missed_listener(e->view, h, to, peer))
                        add_unchecked(
                                e, to->address, PURPOSE("the connection from %s to port %u", h->address, port),
                                PLAIN("it was refused, but the test listener may not have been running at that time"));
        }
}

void check_peers(Examiner *e, const ViewHost *h) {
        if (has_not_started(e->view, h))
                return;

        for (const PeerResult *peer = h->survey.peers; peer && peer < h->survey.peers + h->survey.n_peers; peer++) {
                _cleanup_free_ Error *rejection = NULL;
                uint16_t port;
                Finding *f;

                if (!peer->error || has_not_started(e->view, view_host_of_url(e->view, peer->url, &port)))
                        continue;

                if (!peer->refused && !peer->silent)
                        rejection = view_rejection(e->view, h, peer->url);

                f = finding_add(e, h->address, peer->url, "its member cannot connect to the peer %s (%s)%s%s",
                                peer->url, peer->error, rejection ? ". " : "", rejection);
                if (rejection) {
                        finding_command(f, h->address, "ip route get %s",
                                        view_host_of_url(e->view, peer->url, &port)->address,
                                        advise_text("the peer certificate must have the address behind \"src\", and "
                                                    "the other member must trust its CA"));
                        continue;
                }

                finding_command(f, h->address, "journalctl -eu %s", DH_ETCD_UNIT,
                                advise_text("check the firewalls and the MTU between the two, and the peer "
                                            "certificates and trusted-ca-file of both"));
        }
}
