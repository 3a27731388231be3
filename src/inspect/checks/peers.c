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

static const ViewHost *host_of_peer(const View *v, const PeerResult *peer, uint16_t *ret_port) {
        char address[ADDRESS_MAX];

        return address_from_url(peer->url, address, ret_port) >= 0 ? view_host(v, address) : NULL;
}

/* Returns true if the attempt was refused, and the new node's listener may not have been running at that time. */
static bool may_have_missed_listener(const View *v, const ViewHost *from, const ViewHost *to, const PeerResult *peer) {
        if (!peer->refused || !has_not_started(v, to) || !to->survey.listened)
                return false;

        return !surveys_overlap(to->survey_times, from->survey_times);
}

/* Returns the host that `from` cannot reach by this attempt, if either of them is a new node; else NULL. */
static const ViewHost *find_blocked(const View *v, const ViewHost *from, const PeerResult *peer, uint16_t *ret_port) {
        const ViewHost *to = host_of_peer(v, peer, ret_port);

        if (!peer->error || !to || (!has_not_started(v, from) && !has_not_started(v, to)))
                return NULL;
        /* Without a listener there, a refusal says nothing. The gate tries the running etcd. */
        if (peer->refused && has_not_started(v, to) && !to->survey.listened)
                return NULL;
        if (may_have_missed_listener(v, from, to, peer))
                return NULL;
        return to;
}

static const PeerResult *first_blocked_attempt(const View *v, const ViewHost *to) {
        uint16_t port;

        FOREACH_VIEW_HOST (from, v)
                FOREACH_ITEM (peer, &from->survey, peers)
                        if (host_facts_known(&from->facts) && find_blocked(v, from, peer, &port) == to)
                                return peer;
        return NULL;
}

/* Before a new node has started, the way to and from it is tried without TLS. */
void check_new_node_paths(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (peer, &h->survey, peers) {
                uint16_t port;
                const ViewHost *to = find_blocked(e->view, h, peer, &port);

                if (!to)
                        continue;
                /* One command opens both ports of a known firewall to all hosts, so one finding is enough. */
                if (to->facts.firewall && peer != first_blocked_attempt(e->view, to))
                        continue;

                finding_add(
                        e, to->address, NULL, "port %u is unreachable from %s (%s), so etcd could not connect either",
                        port, h->address, peer->error,
                        advise_text("Open port %u in the firewalls between %s and %s", port, h->address, to->address),
                        firewall_advise(to->address, to->facts.firewall, port));
        }
}

bool view_may_have_missed_listener(const View *v, const ViewHost *from) {
        uint16_t port;

        FOREACH_ITEM (peer, &from->survey, peers)
                if (may_have_missed_listener(v, from, host_of_peer(v, peer, &port), peer))
                        return true;
        return false;
}

void check_new_node_paths_unknown(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (peer, &h->survey, peers) {
                uint16_t port;
                const ViewHost *to = host_of_peer(e->view, peer, &port);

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

                if (!peer->error || has_not_started(e->view, host_of_peer(e->view, peer, &port)))
                        continue;

                if (!peer->refused && !peer->silent)
                        rejection = view_rejection(e->view, h, peer->url);

                f = finding_add(e, h->address, peer->url, "its member cannot connect to the peer %s (%s)%s%s",
                                peer->url, peer->error, rejection ? ". " : "", rejection);
                if (rejection) {
                        finding_command(f, h->address, "ip route get %s", host_of_peer(e->view, peer, &port)->address,
                                        advise_text("the peer certificate must have the address behind \"src\", and "
                                                    "the other member must trust its CA"));
                        continue;
                }

                finding_command(f, h->address, "journalctl -eu %s", DH_ETCD_UNIT,
                                advise_text("check the firewalls and the MTU between the two, and the peer "
                                            "certificates and trusted-ca-file of both"));
        }
}
