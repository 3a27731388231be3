/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The node of cluster.cnf whose member a replacement removes. A dead member loses its etcd role before the first
 * installer run, and a live one just before the last. A node without other roles is deleted instead. */

#include "basic/advice.h"
#include "deephaven/cnf/cnf-nodes.h"
#include "program.h"

/* The arguments for "dhetcd cnf remove". */
typedef struct OldNodeEdit {
        const char *node; /* NULL if there is nothing to remove */
        bool all_roles;
} OldNodeEdit;

/* Refuses the job if the member to be replaced is the infrastructure node. */
int old_node_refuse_infrastructure(Work *w, const Installer *i, Error **reterr) _must_check_;

/* Decides, records and announces what becomes of the node. Call this once, after the examination of the cluster. */
int old_node_decide(Work *w, const Installer *i, Error **reterr) _must_check_;

/* Returns the hint for an unreachable old node that has other roles. */
Advice *old_node_advise_all_roles(const Work *w, const CnfNode *node) _must_check_;

/* Finds the edit that the file still needs for the next installer run or, with `for_last_run`, for the last one. */
int old_node_find_edit(const Work *w, const Installer *i, bool for_last_run, OldNodeEdit *ret) _must_check_;

/* Returns 1 if the job was to delete the node with its other roles, but the host answers again and the installer has
 * not started yet. `ret_is_alive` tells whether it runs etcd again. */
int old_node_has_returned(Work *w, bool *ret_is_alive) _must_check_;

/* For the summary: notes the roles that cluster.cnf has lost with the node. `members` are those after the job. */
int old_node_note_lost_roles(Work *w, char *const *members) _must_check_;

/* Returns whether this is the node of the replaced member, and that member was dead or gone when the job
 * started. */
bool old_node_is_dead(const Work *w, const CnfNode *node);
