/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A running Deephaven process knows the CAs, the members and the data from when it started. This file decides whether
 * it needs a restart, and why. */

#include "disk/history/history.h"
#include "view.h"

/* With these reasons the process cannot rely on etcd now. The others leave time for the restart. */
#define RESTART_URGENT (RESTART_NO_MEMBER | RESTART_NEW_CA | RESTART_ABANDON | RESTART_RESCUE | RESTART_RESTORE)
#define RESTART_ANY_CA (RESTART_COMING_CA | RESTART_NEW_CA)

typedef struct RestartNeed {
        unsigned certain;  /* the RestartReason bits that are known to apply */
        unsigned possible; /* the bits that apply or may apply */

        uint64_t unknown_members; /* bit N is set if the process is known to lack member N of the view */
} RestartNeed;

/* The decision, as a pure function. If the job of the view removes a member, that member does not count. */
RestartNeed process_needs_restart(const View *v, const DeephavenFacts *node, const DeephavenProcess *process);

/* Returns the latest renewal whose CA the client files of the node are known to lack, or NULL. A restart helps only
 * once those files have been updated. */
const ClusterChange *node_missed_ca(const View *v, const DeephavenFacts *node);

/* Returns the comparison of the node's client files with the certificates of a renewal, or NULL if none was made. */
const CaCheck *node_ca_check(const DeephavenFacts *node, const ClusterChange *change);

/* Returns true if one of Deephaven's processes is running on the node, or if its monit could not be queried. */
bool node_may_run_clients(const DeephavenFacts *node);

/* Returns the most serious of these reasons, or 0. */
RestartReason restart_worst_reason(unsigned set);

const char *restart_reason_id(RestartReason reason);

/* Returns the words that follow "started before". */
const char *restart_reason_text(RestartReason reason);

/* Sets View.changes, and when each member has joined. */
void view_follow_history(View *v, const History *history);

/* The same with this host's history. If that cannot be read, nothing is known about the past. */
void view_read_history(View *v);
