/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* When a connection of the installer breaks, its command on that node may go on working. */

#include "engine/work.h"

typedef struct FailedRun {
        uint64_t began_ago, ended_ago; /* microseconds */
        bool site_is_back; /* otherwise the job has already waited a minute for a node that does not answer */
} FailedRun;

/* Waits up to five minutes for the commands of that run on all nodes of cluster.cnf, or a minute for a node that cannot
 * be queried. A cancellation and the end of the window end the wait. Returns NULL, or a clause that describes a command
 * which is still running. Caller frees. */
char *leftovers_await(Work *w, const FailedRun *run);

/* The same for the run of an earlier job, if this host has a record of one that has not finished. */
char *leftovers_await_earlier(Work *w);
