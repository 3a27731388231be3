/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The changes of a job's state that come with an event or a notification. The dispatcher acts on them in the next turn
 * of the event loop. */

#include "store.h"

/* Logs who has requested the job for these nodes, under these units. */
void job_log_request(const Job *j, char *const *nodes, char *const *units, Requester by);

/* Takes the job over on success. */
int job_enqueue(JobStore *s, Job *j, const Requester *by, Error **reterr) _must_check_;

/* The same for a job that is refused from the beginning. It is never on disk as queued, so no crash makes it run. */
int job_add_refused(JobStore *s, Job *j, const Requester *by, const Error *why, Error **reterr) _must_check_;
void job_end(JobStore *s, Job *j, JobState state, const Error *result);

/* Queues a second job if `j`, which is about to end in this state, is to be repeated. Sets Job.repeated_by or
 * Job.not_repeated. After a crash of dhetcdd, it finds the job that it has queued before. */
void job_repeat_if_due(JobStore *s, Job *j, JobState state);

/* For a stuck job. With `retry` it is tried only briefly, as the timer does. `without` may name a host to leave out. */
void job_request_recovery(JobStore *s, Job *j, bool retry, const char *without);

/* For a finished job. After a refusal the job has its own state, text and end again. */
void job_request_rollback(JobStore *s, Job *j, const Requester *by, bool force);
void job_end_refused_rollback(JobStore *s, Job *j, JobState state, const Error *result);
