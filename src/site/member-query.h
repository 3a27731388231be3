/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Queries the members and their health, also from a host that has no access to etcd. */

#include "engine/work.h"
#include "protocol/cluster-status.h"

/* Returns whether the job learns about the cluster from another node, because this host cannot ask etcd. */
bool cluster_is_queried_elsewhere(const Work *w);

/* cluster_query_status() gets what "dhetcd cluster" shows, with or without a quorum. member_is_seen_down() returns
 * whether one member of that result is known to be down. */
int cluster_query_status(Work *w, ClusterStatus *ret) _must_check_;
bool member_is_seen_down(Work *w, const MemberStatus *member);

/* Return the current members according to a quorum, or only their addresses. Both functions connect to etcd if
 * necessary. A list that comes from another node contains only the peer URLs and `learner`. */
int cluster_list_members(Work *w, EtcdMembers **ret) _must_check_;
int member_addresses(Work *w, char ***ret) _must_check_;
