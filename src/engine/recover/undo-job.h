/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The way back, the same for every kind of job. */

#include "engine/work.h"

/* First the job's new nodes leave the cluster, the newest first and while they are alive, so that what stays has a
 * quorum at every moment. Then each host that may have been locked undoes by itself what the job has changed there, and
 * is unlocked: an unreachable one delays no other. Both may be repeated. */
int undo_members(Work *w, char **reterr) _must_check_;
int undo_hosts(Work *w, char **reterr) _must_check_;

/* Removes the member that this job added, or last requested, at the address of `h`. If another member has that address,
 * returns -EPERM with `insist`, else 0. */
int undo_remove_node(Work *w, Host *h, bool insist, char **reterr) _must_check_;

/* Unlocks every host that the job may have locked, and records there that the job has succeeded. */
int release_hosts(Work *w, char **reterr) _must_check_;
