/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the facts for the verdict on a job's order to a host that has missed that job. */

#include "peers.h"

/* Returns the member list of the voter at this URL, or NULL unless it knows a leader. */
EtcdMembers *exchange_ask_voter(Exchange *x, const char *url);

/* Returns the member list of the cluster that the entry describes, or else of one that serves in its place. Returns
 * NULL if none of the entry's members has a quorum. */
EtcdMembers *exchange_ask_members(Exchange *x, const HistoryEntry *e);

/* Returns whether the list has the member whose data has these IDs. */
static inline bool list_has_identity(const EtcdMembers *list, const MemberIdentity *data) {
        return list->cluster_id == data->cluster_id && etcd_members_find_id(list, data->member_id);
}

/* Fills in the verdict, once the peer has its source. */
void peer_judge_order(Exchange *x, Peer *p);
