/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Checks whether the nodes of cluster.cnf that are only etcd clients can reach every member. They have no dhetcd, so
 * the test needs the installer's login. The result is the note JobNotes.client_servers. It never fails a job. */

#include "engine/work.h"
#include "guidance/tasks.h"

/* Checks the members and the new nodes, once the examination of an addition has built the roster. */
void client_servers_check_before(Work *w);

/* Checks the members at the end of a successful job, if that job has added members or completed the installation. */
void client_servers_check_after(Work *w);

/* Adds the tasks for the problems that the latest check, or verify_after_installer(), has found. */
void client_servers_add_tasks(Work *w, Tasks *tasks);
