/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The lines of a job's account on Deephaven itself: its processes, and its installation. */

#include "protocol/job-view.h"

/* Returns a few words on the processes that are missing, for a headline; NULL if none is. `note` may be NULL. */
char *job_describe_missing(const DeephavenNote *note);

/* Returns whether the installation is unfinished, and Deephaven was down already, or is unknown on some host. */
bool deephaven_may_be_left_stopped(const JobView *view);

/* Adds what has to lead the account: each process that ran before the job, and does not now. */
int account_add_missing(JobView *view) _must_check_;

/* Adds the rest. */
int account_add_deephaven(JobView *view) _must_check_;
