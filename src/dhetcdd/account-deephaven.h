/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The lines of a job's account on Deephaven itself: its processes, its etcd, and its installation. */

#include "protocol/job-view.h"

/* Returns the worst fact in a few words without a full stop, to begin a headline with; NULL if all is well. */
char *job_describe_warning(const JobView *view);

/* Adds what has to lead the account: whatever should run and does not, or may not. */
void account_add_warnings(JobView *view);

/* Adds the rest. */
void account_add_deephaven(JobView *view);
void account_add_installation(JobView *view);

/* "dhetcd rollback" shares the record of its addition. Returns the prefix for a line that is about the addition. */
const char *account_period(const JobView *view);
