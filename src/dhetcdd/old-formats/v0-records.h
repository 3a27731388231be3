/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The records of release 0.1.0, which are read and never changed. */

#include "protocol/job-view.h"
#include "protocol/schedule.h"

/* Returns whether JOBS-DIR/ID holds a job of 0.1.0. Such a job is never queued, run or pruned. */
bool v0_is_job(const char *jobs_dir, const char *id);

/* As job_view_build(), for such a job. */
int v0_job_view(const char *jobs_dir, const char *id, JobView *ret) _must_check_;

/* Where the option "from-snapshot" names such a job, replaces it by the path of the job's newest backup. */
int v0_resolve_backup(const char *jobs_dir, JobOptions *options, Error **reterr) _must_check_;

/* Replaces those entries of add_timers_read() that are schedules of 0.1.0 by their records. */
void v0_complete_schedules(ScheduleList *schedules);
