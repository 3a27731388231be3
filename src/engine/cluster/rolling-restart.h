/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* More ways to restart members than cluster_rolling_restart(). Each restart is kept in the job's record. */

#include "engine/hosts.h"

/* As cluster_rolling_restart(), with a function of the caller that stops one member and starts it again. */
int cluster_rolling_stop(Work *w, const char *step, bool (*wanted)(Work *w, const Host *h), HostWork stop_and_start,
                         Error **reterr) _must_check_;

/* Note in the job's record that the present step stops all members, and that every member that the job has stopped runs
 * again, apart from those in `except`. A repeated call notes nothing. */
int cluster_note_outage(Work *w, Error **reterr) _must_check_;
int cluster_note_running(Work *w, char *const *except, Error **reterr) _must_check_;

/* Returns whether a member that this step (NULL: any step) has stopped has not been seen to serve since. */
bool cluster_has_open_restart(const Work *w, const char *step);

/* Restarts all members at once, without asking etcd anything. A repeated call restarts only those that have failed. */
int cluster_restart_together(Work *w, Error **reterr) _must_check_;
