/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job for whoever asks: job.json, and what its roster and its log record. The caller frees a view also after a
 * failure. */

#include "job.h"
#include "protocol/job-view.h"

/* The view points into the job. A record that cannot be read is reported in the view, and is no failure. */
void job_view_build(const Job *j, const char *jobs_dir, JobView *ret);

/* Looks for the job's snapshots on this host. The job may be another host's. */
void job_view_add_snapshots(JobView *view);

/* Stands in for the view of a job whose record in PARENT/ID cannot be read: its state is "unreadable". */
void job_view_unreadable(const char *id, const char *parent, const Error *why, JobView *ret);

/* Makes an error the text and the problem of a job that has stored none. Takes the error. */
void job_view_take_problem(JobView *view, Error *problem);

/* What a job that has succeeded has changed of its hosts' files, as text; "{}" where nothing is known. Caller frees. */
char *job_changes(const Job *j, const char *jobs_dir);
