/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The scratch cluster of a rehearsal: the new nodes, which list only each other, with a random token and an empty data
 * directory of their own. */

#include "engine/work.h"
#include "inspect/view.h"

/* The scratch cluster has no data and no passwords, so no client of the real cluster may get to it. Returns etcd's
 * usual client port only if it is certain that no client looks for etcd on a new node. The view has the preflight's
 * survey. */
uint16_t scratch_choose_port(const Work *w, const View *v);

/* Edits config.yaml on the new nodes, after "unpack". */
int scratch_configure(Work *w, uint16_t client_port, Error **reterr) _must_check_;

/* Starts all new nodes at once, since etcd is ready only with a quorum. */
int scratch_start(Work *w, Error **reterr) _must_check_;

/* Adds the new nodes to the view's members, as the learners that they would be at the gate. */
void scratch_add_members(const Work *w, View *v);
