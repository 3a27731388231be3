/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The pending changes are the settings in which the cluster.cnf that the installer gets differs from the installed
 * one. */

#include "deephaven/cnf/cnf-changes.h"
#include "engine/work.h"

/* Keeps the pending changes for the plan. A job also logs them, and notes for its summary those that are not about
 * the etcd nodes. `cnf` is the file as the installer will get it. */
int pending_changes_report(Work *w, const ClusterCnf *cnf, Error **reterr) _must_check_;

/* The job's edit replaces the generated part, with any settings that a person has appended to it. The first function
 * warns of that in the examination, and the second notes for the summary what the edit and the jar have deleted. */
void pending_changes_foresee_deletion(Work *w, const ClusterCnf *cnf);
int pending_changes_note_deleted(Work *w, const ClusterCnf *before, const ClusterCnf *after,
                                 Error **reterr) _must_check_;

/* Refuses a scheduled run that would deploy a change which was not pending when it was scheduled, or for which
 * that cannot be checked. */
int pending_changes_check_approval(Work *w, Error **reterr) _must_check_;
