/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* cluster.cnf and the members as a job sees them. */

#include "inspect/cnf-match.h"
#include "engine/work.h"

/* Matches the file with these members, and asks the hosts for their addresses where that matters. Each host is asked
 * only once in a job. The result lasts as long as the job. */
int work_match_cnf(Work *w, const ClusterCnf *cnf, char *const *members, CnfDifference *ret) _must_check_;
int work_match_cnf_at(Work *w, const char *path, char *const *members, CnfDifference *ret) _must_check_;

/* Returns whether the node is this host, or a host of the roster. */
bool cnf_node_is_in_job(const Work *w, const CnfNode *node);

/* Lists the labels of the other nodes of the installed cluster.cnf. Fails if the file is unreadable or has no nodes. */
int list_nodes_outside_job(const Work *w, char ***ret) _must_check_;

/* Returns whether a job of this host has ever made that node a member, or removed it. */
bool address_was_member(const Work *w, const char *address);
