/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "reverted.h"

#include "disk/history/compare.h"
#include "member.h"
#include "orders.h"

static bool files_lack(const Peer *p, const History *own, const History *offer, const EntryHost *added) {
        _cleanup_strv_ char **configured = NULL;

        if (!peer_answers(p) || !peer_has_data(p) || p->facts.lock.job ||
            !streq(p->facts.cluster_id, offer->last.cluster_id))
                return false;

        configured = peer_configured_members(p);
        return history_lacks_addition(offer, own, peer_in_entry(p, &offer->last), added, configured);
}

static bool has_outdated_files(const Exchange *x, const Peer *p) {
        FOREACH_PEER (other, x)
                FOREACH_ITEM (added, &other->history.last, hosts)
                        if (files_lack(p, &p->history, &other->history, added))
                                return true;
        return false;
}

void exchange_ask_reverted(Exchange *x) {
        FOREACH_PEER (p, x) {
                _cleanup_free_ char *url = NULL;

                if (p->list || !has_outdated_files(x, p))
                        continue;

                url = peer_client_url(p);
                p->list = exchange_ask_voter(x, url);
        }
}

static bool is_known_to_lack_data(const Exchange *x, const char *address) {
        FOREACH_PEER (p, x)
                if (streq(p->address, address))
                        return host_facts_known(&p->facts) && host_facts_data_is_known(&p->facts) && !peer_has_data(p);
        return false;
}

bool peer_may_be_reverted(const Exchange *x, const Peer *p, const History *offer) {
        _cleanup_strv_ char **configured = peer_configured_members(p);

        FOREACH_ITEM (added, &offer->last, hosts) {
                if (!files_lack(p, &p->history, offer, added) || is_known_to_lack_data(x, added->address))
                        continue;
                if (p->list && !etcd_members_find_address(p->list, added->address))
                        return true;

                /* A member that was the only one serves as soon as it is started. */
                if (!p->list && strv_length(configured) == 1)
                        return true;
        }
        return false;
}

bool peer_is_reverted(const Peer *p, const Peer *other) {
        const History *offer = peer_goal(other);

        if (!p->list || !peer_answers(other) || !peer_has_data(other))
                return false;
        if (!streq(other->facts.cluster_id, p->facts.cluster_id) || etcd_members_find_address(p->list, other->address))
                return false;
        return files_lack(p, peer_goal(p), offer, peer_in_entry(other, &offer->last));
}
