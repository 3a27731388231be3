/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a job's log says of its steps, and its notes. The results stay valid when the log is freed. */

#include "protocol/job-kind.h"
#include "protocol/job-view.h"
#include "txn/txn-log.h"

/* Appends the steps to those of the view, in the order in which they began. `kind` and `records` may be NULL. */
void job_view_add_steps(JobView *view, const JobKind *kind, const TxnRecords *records);

/* Returns whether the job is a rehearsal that has skipped steps. `records` may be NULL. */
bool job_is_partial(const JobKind *kind, const TxnRecords *records);

/* A note that cannot be read is empty. */
void job_read_notes(const TxnRecords *records, Pool **pool, JobNotes *ret);
