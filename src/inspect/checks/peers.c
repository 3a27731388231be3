/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether every pair of present and future voters can exchange full-sized packets, and accepts each other's
 * certificate. */

#include "basic/advice.h"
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

/* Before a new node has started, the way to and from it is tried without TLS. */
void check_new_node_paths(Examiner *e, const ViewHost *h) {
        for (const PeerResult *peer = h->survey.peers; peer && peer < h->survey.peers + h->survey.n_peers; peer++) {
                uint16_t port;
                const ViewHost *to = host_of_peer(e->view, peer, &port);

                if (!peer->error || !to || (!has_not_started(e->view, h) && !has_not_started(e->view, to)))
                        continue;
                /* Without a listener there, a refusal says nothing. The gate tries the running etcd. */
                if (peer->refused && has_not_started(e->view, to) && !to->survey.listened)
                        continue;

                finding_add(e, to->address, NULL,
                            "port %u is unreachable from %s (%s), so etcd could not connect either. Open it in the "
                            "firewalls between the two hosts. %s",
                            port, h->address, peer->error,
                            advise_on(to->address, "For the host's own rules, run", "nft list ruleset"));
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
                        finding_command(f, h->address,
                                        "ip route get %s # the peer certificate must have the address behind \"src\", "
                                        "and the other member must trust its CA",
                                        host_of_peer(e->view, peer, &port)->address);
                        continue;
                }

                finding_command(f, h->address,
                                "journalctl -eu %s # check the firewalls and the MTU between the two, and the peer "
                                "certificates and trusted-ca-file of both",
                                DH_ETCD_UNIT);
        }
}
