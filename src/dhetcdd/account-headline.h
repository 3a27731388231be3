/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The first line of a job's summary, which is also the subject of its mail. */

#include "protocol/job-view.h"

/* Sets the headline, the warning and the consequence of the view. */
void account_add_headline(JobView *view);

/* Returns a sentence such as "Job ID was refused, and nothing was changed". `view` may be empty. */
char *job_describe_end(const char *id, JobState state, const JobView *view);
