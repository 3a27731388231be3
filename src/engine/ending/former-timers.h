/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "guidance/tasks.h"

/* Adds a task if the backup or doctor timer has left the cluster with a member. The job enables nothing itself, because
 * another host may lack an ssh key or the settings for notifications. */
void former_timers_add_task(Work *w, Tasks *left);
