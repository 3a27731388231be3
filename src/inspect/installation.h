/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether the vendor's installer has begun an installation, and has not completed it. By the vendor's page, Deephaven
 * is not consistent until then. */

#include "cnf-compare.h"
#include "disk/installer-run.h"

/* A complete run leaves its cluster.cnf on every node. Returns true only if this host is one of these nodes, and its
 * installed file has other etcd nodes. */
bool installed_cnf_is_stale(const CnfNodes *nodes);

/* Finds an unfinished run on this host: that of a job, or one by hand, which has no `job`. */
bool installation_is_unfinished(InstallerRun *ret);
