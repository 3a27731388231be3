/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A member's machine may be reverted to an image from before an addition. Its etcd then serves the old data without the
 * added members, which have the later writes. Both sides have the same IDs, and one history continues the other. So the
 * older history is the only lasting evidence of the split, and the reverted member keeps it until a person chooses. */

#include "peers.h"

/* Gets the member list of each peer whose files are older than an addition in which it took part. */
void exchange_ask_reverted(Exchange *x);

/* Returns whether the peer's member serves without a member that the offered history has added, or may do so. */
bool peer_may_be_reverted(const Exchange *x, const Peer *p, const History *offer);

/* Returns whether the peer's member serves a state from before the addition of `other`, which has its data. */
bool peer_is_reverted(const Peer *p, const Peer *other);
