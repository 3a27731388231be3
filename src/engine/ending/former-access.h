/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The ssh key that "dhetcd setup" gave to a host which the job has taken out of the cluster. */

#include "engine/work.h"
#include "guidance/tasks.h"

/* Revokes the key of a member that was removed or replaced, and adds a task for what it cannot or should not revoke.
 * `members` is etcd's list after the job, or NULL if that is unknown. It cannot fail the job. */
void former_access_end(Work *w, char *const *members, Tasks *left);
