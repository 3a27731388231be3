/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides which history each host gets. A host gets none if that history would stop a cluster that is in use. */

#include "peers.h"

/* Fills in what follows from the answers. */
int exchange_judge(Exchange *x) _must_check_;

/* Returns whether the peer is a host of the installation that has this history. */
bool peer_belongs_to(const Peer *p, const History *h);

/* Finds a split that no history shows, as after a restore by hand. It is only shown, and ended by a person. */
void exchange_ask_etcd(Exchange *x);

/* Returns whether both are members, each of another side of a split. */
bool peers_are_rivals(const Peer *a, const Peer *b);
