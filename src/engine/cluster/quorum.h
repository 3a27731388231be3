/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Asks the members of a view whether they are alive. Nothing here needs a login, which only a quorum gives. */

#include "engine/work.h"
#include "inspect/view.h"

/* inspect_peer_answers() and inspect_quorum() for a job. */
bool quorum_peer_answers(Work *w, const char *peer_url);
int quorum_watch(Work *w, View *v) _must_check_;

/* Returns whether a peer port answers for three seconds in a row. An etcd that crashes after every start opens its
 * ports for a moment each time. */
bool quorum_peer_keeps_answering(Work *w, const char *peer_url);

/* Returns advice for a stuck transaction: what to run if quorum is lost or an alarm blocks writes, else which voter
 * does not answer. NULL if nothing applies or is known. Caller frees. */
Error *quorum_advice(Work *w);
