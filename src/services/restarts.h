/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the summary of a job reports about the processes that need a restart. */

#include "compare.h"
#include "engine/work.h"
#include "guidance/tasks.h"
#include "inspect/view.h"

typedef struct RestartReport {
        Tasks tasks;
        ProcessNote *urgent; /* the processes that this job has left unable to rely on etcd; in the pool of the tasks */
        size_t n_urgent;
} RestartReport;

void restart_report_done(RestartReport *report);

/* Works out which processes need a restart, using only the view from the end of the job. The hosts in `gone` are not
 * reported as unchecked. */
void restart_report_build(const View *v, bool changed_members, char *const *gone, RestartReport *ret);

/* Builds the report from the last answers of the job's hosts, and notes its tasks. If a restart may be necessary,
 * the other nodes of cluster.cnf are queried too. */
int restarts_conclude(Work *w, const Comparison *answers, bool changed_members, RestartReport *ret) _must_check_;

/* Appends the noted tasks. */
void restarts_add_tasks(const Work *w, Tasks *left);
