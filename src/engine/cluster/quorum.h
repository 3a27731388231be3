/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Asks the members of a view whether they are alive. Nothing here needs a login, which only a quorum gives. */

#include "engine/work.h"
#include "inspect/view.h"

/* Returns whether a member answers at its peer URL, and so is alive even if clients get no answer. */
bool quorum_peer_answers(Work *w, const char *peer_url);

/* Reads from an endpoint's metrics whether its member knows a leader. Returns an error of etcd-client.h only if nothing
 * answers there. */
int quorum_read_sign(Work *w, const char *endpoint, MemberSign *ret, char **reterr) _must_check_;

/* Sets a member's `sign`, `silent` and `error`. Returns 1 if its client port answers, 0 if not, or -ECANCELED. */
int quorum_ask_member(Work *w, ViewMember *m, bool try_peer_port) _must_check_;

/* Asks all members until a majority is alive, or for longer than an election takes. Then view_quorum_is_lost() tells
 * whether a quorum will return by itself. */
int quorum_watch(Work *w, View *v) _must_check_;

/* Returns advice for a stuck transaction: what to run if quorum is lost or an alarm blocks writes, else which voter
 * does not answer. NULL if nothing applies or is known. Caller frees. */
char *quorum_advice(Work *w);
