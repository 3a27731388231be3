/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tells a host who is in the cluster, in the form of protocol/membership-record.h. These functions only read the
 * roster, so they may be called from on_hosts() as long as no other thread refreshes a host's facts. */

#include "engine/work.h"

typedef enum NodesMoment {
        NODES_DURING_JOB, /* a member that leaves still counts, and the new nodes have no certificates yet */
        NODES_REHEARSAL,  /* as after the job, but the new nodes have no certificates yet */
        NODES_AFTER_JOB,
} NodesMoment;

/* Returns the membership of a request, by the roster and the hosts' facts. It borrows nothing. */
void nodes_membership(const Work *w, NodesMoment moment, MembershipRecord *ret);

/* The same for a rescue: `own` stays, and the others of its initial-cluster and of the roster have left. */
void nodes_of_survivor(const Work *w, const Host *own, MembershipRecord *ret);

/* Returns a membership without members, in which the hosts that jobs have removed have left, according to this host's
 * history. */
void nodes_removed_by_jobs(MembershipRecord *ret);

/* Adds a name by which endpoints may call a node of the membership. */
void node_add_name(MembershipRecord *m, NodeRecord *node, const char *name);
