/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* All that can be known of the installer without running it. install.h has the functions for other kinds. */

#include "site/program.h"

/* Finds the job's nodes that are not etcd nodes of cluster.cnf yet. Fails if "dhetcd cnf add" would refuse them. */
int missing_in_cnf(Work *w, const Installer *i, char ***ret, Error **reterr) _must_check_;

/* Repeats the checks of the job's first step, just before the installer may stop Deephaven. */
int install_examine_again(Work *w, Error **reterr) _must_check_;

/* ---- run-count.c ---- */

/* Decides, notes and announces how often the installer runs. The examination has judged the new nodes. */
int runs_decide(Work *w, const Installer *i, Error **reterr) _must_check_;

/* Returns the other version of Deephaven that the installer brings or has begun to bring, or NULL. Caller frees. */
char *installer_upgrade(const Installer *i);

/* Fails if the installer is known to bring neither the installed version nor the announced one. NULL allows any. */
int installer_refuse_upgrade(const Work *w, const Installer *i, const char *announced, Error **reterr) _must_check_;

/* Fails if the installer is older than the installed version, or only warns if the operator has chosen it
 * explicitly. */
int installer_check_downgrade(Work *w, const Installer *i, Error **reterr) _must_check_;

/* ---- obstacles.c ---- */

/* Refuses the job, or warns, if something is known that would make it fail while Deephaven is stopped. */
int obstacles_check(Work *w, const DeephavenFacts *nodes, size_t n, Error **reterr) _must_check_;

/* ---- service-baseline.c ---- */

/* Notes what monit monitors on every node before the job changes anything. "dhetcd install" has no earlier step, so for
 * that job this also calls obstacles_check(). */
int install_note_processes(Work *w, Error **reterr) _must_check_;

/* Adds one more node to those answers. It is queried through the installer's login. */
int install_note_processes_of(Work *w, const char *node, Error **reterr) _must_check_;
