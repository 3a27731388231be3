/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The lines of a summary about an interrupted job and its repetition. */

#include "protocol/job-view.h"

/* Returns whether the view is that of an interrupted job, and a second job has taken its place. */
bool job_was_repeated(const JobView *view);

/* Returns whether that second job has succeeded, so that the trouble that the first job has reported is over. */
bool job_was_completed_later(const JobView *view);

/* Returns the headline of such an interrupted job, without the request. Caller frees. */
char *job_describe_repeated(const JobView *view);

void account_add_repetition(JobView *view);

/* Drops the next steps of an interrupted job that its repetition has made obsolete. */
void account_drop_repeated_steps(JobView *view);
