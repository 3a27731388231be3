/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Examinations of jobs that have not begun. */

#include "guidance/tasks.h"
#include "inspect/view.h"
#include "work.h"

/* Runs the examination of a probe's kind of job. Fails if the job would be refused. */
int preview_job(Work *w, Error **reterr) _must_check_;

/* If the job has the option "after-boot", waits until a preview of it passes, but at most five minutes or half of the
 * rest of its window. `dir` is as for work_new_probe(). */
void preview_await(Work *w, const char *dir);

/* Does that for each pending schedule of this host, and adds those that do not pass to the doctor's view. It ends by
 * the deadline (CLOCK_BOOTTIME). */
int preview_schedules(Work *w, uint64_t deadline, View *v) _must_check_;

/* At the end of a job, adds a task for each schedule of this host that would now be refused. */
void preview_add_tasks(Work *w, Tasks *tasks);
