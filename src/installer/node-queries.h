/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host without the root client or an ssh key learns through the installer's login. */

#include "engine/work.h"
#include "protocol/cluster-status.h"

/* For Plan.query_cluster. Tries the etcd nodes of cluster.cnf in turn, and warns if none gives a usable reply. */
int install_query_cluster(Work *w, ClusterStatus *ret) _must_check_;
