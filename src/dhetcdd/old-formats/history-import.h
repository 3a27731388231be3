/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "disk/history/history.h"

/* Makes the first entries of a history from what releases without one have stored in this state directory: the jobs
 * that have ended, their lists of lost hosts, origin.json and renewal.json. Those files stay as they are.
 * `initial_cluster` and `cluster_id` are this host's, or NULL. */
int history_import(const char *dir, const char *initial_cluster, const char *cluster_id, History *ret,
                   Error **reterr) _must_check_;

/* Does that for this host, unless it has had a history before. Returns 1 if it has one now. */
int history_import_own(Error **reterr) _must_check_;
