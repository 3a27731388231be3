/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Logs in to the nodes of cluster.cnf as the installer will: from the account that owns its folder, with that account's
 * keys and ssh settings, as the service user. */

#include "deephaven/cnf/cnf-nodes.h"
#include "program.h"

/* Tries ssh and sudo on every node. Only warns where cluster.cnf does not tell how the installer logs in. */
int installer_ssh_check(Work *w, const Installer *i, const CnfNodes *nodes, Error **reterr) _must_check_;

/* Waits until every other node accepts the installer's login, but no longer than for any short fault. Logs in to all
 * nodes at once. */
int installer_ssh_await(Work *w, const Installer *i, Error **reterr) _must_check_;

/* Returns the name of a node that does not answer the installer's login for FAULT_PATIENCE, or NULL. A node that denies
 * the login has answered. Caller frees. */
char *installer_ssh_find_lost(Work *w, const Installer *i);

/* Returns 1 if the path exists on the node, 0 if not, and an error if that cannot be found out. */
int installer_ssh_finds(Work *w, const Installer *i, const CnfNode *node, const char *path,
                        Error **reterr) _must_check_;

/* Lists the nodes of the installer's cluster.cnf. */
int install_list_nodes(Work *w, CnfNodes **ret, Error **reterr) _must_check_;

/* Runs a script with sh on one of those nodes. Returns its exit status and its output. Several threads may call this at
 * once. */
int login_run(Work *w, const char *node, const char *script, char **ret_output, Error **reterr) _must_check_;
