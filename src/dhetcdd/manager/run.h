/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The transient unit of one job, from before its start until it has stopped.
 *
 * A signal gives the worker's status. Whether the unit has ended is always queried, so that it does not matter whether
 * it was started now, by an earlier run of the daemon, or ended hours ago. Only once the unit has stopped, its
 * ExecStopPost= included, is the transaction's log read, and the log alone decides what comes next. */

#include "store.h"

typedef struct JobRun JobRun;

/* Called from the event loop when no further worker is due. It frees the run. */
typedef void JobRunEnded(void *userdata, Job *j, TxnState state, const Error *reason);

int job_run_begin(JobStore *s, Job *j, JobRunEnded *ended, void *userdata, JobRun **ret) _must_check_;
void job_run_cancel(JobRun *t);
JobRun *job_run_free(JobRun *t);
