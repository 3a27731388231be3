/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether an interrupted job is repeated, and creates the job that repeats it. */

#include "job-queue.h"
#include "protocol/job-notes.h"
#include "services/may-act.h"

/* Returns whether a job that was refused or rolled back, or has failed, is repeated. If not, *ret_why is a clause that
 * follows "because", or NULL if nobody would expect a repetition. `facts` needs only what the record and the notes do
 * not show. A pure function; `now` is CLOCK_REALTIME. */
bool repetition_is_due(ActFacts facts, const JobRecord *record, const JobNotes *notes, uint64_t now,
                       const char **ret_why);

/* Applies that decision to such a job of the queue. Returns a new job that is not queued yet, or
 * NULL with the reason in *ret_why. */
Job *job_new_repetition(const JobQueue *q, const Job *j, const char *jobs_dir, bool unit_masked, const char **ret_why);

/* Returns the job that repeats `j`, or NULL. */
Job *job_find_repetition(const JobQueue *q, const Job *j);

/* Returns whether a request takes precedence over a repetition. A preview or a backup does not. */
bool request_supersedes_repetition(const JobKind *kind, const JobOptions *options);
