/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The vendor's installer, also for a kind that runs it before and after other steps. */

#include "deephaven/installer.h"
#include "engine/work.h"

/* Of the first two, one is skipped: the installer is only prepared if every new node is ready. */
extern const Step step_prepare_installer, step_install, step_install_again;

/* Tries all of the installer that can be tried without running it: its folder, its jar, java, cluster.cnf with the
 * job's nodes, and its ssh and sudo on every node. Changes nothing. In a probe it has no ssh agent. */
int install_examine(Work *w, Error **reterr) _must_check_;

/* Checks only the installer directory. A replacement starts with this instead of install_examine(), whose other checks
 * depend on whether the old member is alive. install_examine_cluster() runs those checks later. */
int install_examine_directory(Work *w, Error **reterr) _must_check_;

/* Runs an examination of the cluster that leaves out what the installer will provide. install_is_examining() returns
 * whether the checks are of that kind. In a rehearsal they stay so, because no installer runs. */
int install_examine_before(Work *w, int (*examine)(Work *w, Error **reterr), Error **reterr) _must_check_;
bool install_is_examining(const Work *w);

/* After the examination of the cluster: fails if cluster.cnf will not have the members that the job leaves, decides
 * how often the installer runs, and says what it will do to Deephaven. */
int install_examine_cluster(Work *w, Error **reterr) _must_check_;

/* These return what install_examine_cluster() has decided. The first is a sentence on how often the installer runs. */
const char *install_describe_runs(const Work *w);
bool install_skips_first_run(const Work *w);
bool install_may_upgrade(const Work *w);

/* The last check of an addition: queries every node, and looks for obstacles such as a scheduled reboot. A plan or a
 * rehearsal also names the nodes whose processes the job would not know. */
int install_examine_nodes(Work *w, Error **reterr) _must_check_;

/* Returns 1, and has the installer's steps skipped, if the installer has run to its end with the present members.
 * A timer's job skips them in any case. */
int install_skip_if_complete(Work *w, Error **reterr) _must_check_;

/* Keeps the member list of the examination. If the job only reinstalls the current version, it also records that with
 * the ID of the cluster, which a recovery needs to start the services. */
int install_note_cluster(Work *w, Error **reterr) _must_check_;

/* For Plan.after_rollback and Plan.missing_after_takeover. */
void install_undo_cnf(Work *w);

/* Restores cluster.cnf and the generated scripts to their state before the job. Logs a warning if it cannot. */
bool install_restore_cnf(Work *w);

/* Logs the change of cluster.cnf if its content in `i` differs from `before`. */
void install_log_cnf_change(const Work *w, const Installer *i, const ClusterCnf *before, bool undo);
Error *install_again_missing(Work *w);
