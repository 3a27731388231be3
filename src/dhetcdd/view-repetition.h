/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An interrupted job and its repetition carry out one request. The view of the second job therefore covers both, and
 * that of the first tells what has become of the second. */

#include "job.h"
#include "protocol/job-view.h"

/* Returns those of `nodes` that the job with this ID has made members, according to its log. Returns NULL if there are
 * none, or if `id` is NULL. Caller frees. */
char **job_list_added(const char *jobs_dir, const char *id, char *const *nodes);

/* Completes the view of either job, which already has its own notes. `changed_nothing` is true for a job that was
 * refused, or has not started. */
void job_view_add_repetition(JobView *view, const char *jobs_dir, bool changed_nothing);

/* The part of that function that reads no file. `first` and `added` must outlive the view of the second job. */
void job_view_merge_interrupted(JobView *view, const JobNotes *first, char *const *added);
