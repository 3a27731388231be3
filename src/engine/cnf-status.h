/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* cluster.cnf and the members as a job sees them. */

#include "inspect/cnf-match.h"
#include "protocol/cluster-status.h"
#include "work.h"

/* Matches the file with these members, and asks the hosts for their addresses where that matters. Each host is asked
 * only once in a job. The result lasts as long as the job. */
int work_match_cnf(Work *w, const ClusterCnf *cnf, char *const *members, CnfDifference *ret) _must_check_;
int work_match_cnf_at(Work *w, const char *path, char *const *members, CnfDifference *ret) _must_check_;

/* Returns whether the node is this host, or a host of the roster. */
bool cnf_node_is_in_job(const Work *w, const CnfNode *node);

/* Lists the labels of the other nodes of the installed cluster.cnf. Fails if the file is unreadable or has no nodes. */
int list_nodes_outside_job(const Work *w, char ***ret) _must_check_;

/* Returns whether the job learns about the cluster through Plan.query_cluster, because this host cannot ask etcd. */
bool cluster_is_queried_elsewhere(const Work *w);

/* Gets what "dhetcd cluster" shows, with or without a quorum, and judges one member of that result. */
int cluster_query_status(Work *w, ClusterStatus *ret) _must_check_;
bool member_is_seen_down(Work *w, const MemberStatus *member);

/* The member list that a quorum gives now, and its addresses. These connect to etcd if the job has not done so. A list
 * from Plan.query_cluster has only the peer URLs and `learner`. */
int cluster_list_members(Work *w, EtcdMembers **ret) _must_check_;
int member_addresses(Work *w, char ***ret) _must_check_;

/* Returns whether a job of this host has ever made that node a member, or removed it. */
bool address_was_member(const Work *w, const char *address);
