/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The state of a peer's etcd. */

#include "peers.h"

/* Returns a new etcd client, since a token of one cluster gets no answer from another. On a host without a
 * root client it cannot log in. */
EtcdClient *exchange_open_etcd(Exchange *x);

/* Caller frees. */
char *entry_host_client_url(const EntryHost *host);
char *peer_client_url(const Peer *p);

/* Returns the ID of the cluster for which the peer's member answers, or 0. */
uint64_t peer_etcd_cluster(Exchange *x, const Peer *p);

/* Returns 1 if the peer's member is a voter that knows a leader, 0 if not, and an error if it runs and does not say. */
int peer_has_quorum(Exchange *x, const Peer *p);

/* Returns whether the peer's member has served for less than RETURN_GRACE. */
bool peer_has_just_returned(const Peer *p);

/* Returns whether a person has stopped and disabled the peer's etcd. */
bool peer_is_switched_off(const Peer *p);
