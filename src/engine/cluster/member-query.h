/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Queries the members and their health, also from a host that has no access to etcd. */

#include "engine/work.h"
#include "protocol/cluster-status.h"

/* Returns whether the job learns about the cluster through Plan.query_cluster, because this host cannot ask etcd. */
bool cluster_is_queried_elsewhere(const Work *w);

/* Gets what "dhetcd cluster" shows, with or without a quorum, and judges one member of that result. */
int cluster_query_status(Work *w, ClusterStatus *ret) _must_check_;
bool member_is_seen_down(Work *w, const MemberStatus *member);

/* The member list that a quorum gives now, and its addresses. These connect to etcd if the job has not done so. A list
 * from Plan.query_cluster has only the peer URLs and `learner`. */
int cluster_list_members(Work *w, EtcdMembers **ret) _must_check_;
int member_addresses(Work *w, char ***ret) _must_check_;
