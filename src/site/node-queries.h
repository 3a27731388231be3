/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host without the root client or an ssh key learns through the installer's login. */

#include "engine/work.h"
#include "protocol/cluster-status.h"

/* A job may use the installer's login. The doctor may not, and neither may a plan with --no-ssh-check. */
bool install_may_log_in(const Work *w);

/* Asks a node for its addresses. Returns -EPERM if the job has no such login, or may not use it. */
int install_query_addresses(Work *w, const char *node, char ***ret) _must_check_;

/* Gets the output of "dhetcd cluster" from the etcd nodes of cluster.cnf, which are tried in turn, and warns if none
 * gives a usable reply. The members have valid addresses, and a quorum has confirmed them unless `lost` is set. */
int install_query_cluster(Work *w, ClusterStatus *ret) _must_check_;
