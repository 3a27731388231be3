/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether an interrupted job is repeated, and creates the job that repeats it. */

#include "job-queue.h"
#include "protocol/job-notes.h"

#define OTHER_JOB_REQUESTED "somebody has requested another job that changes the cluster"
#define UNIT_IS_MASKED "the unit that requested it is masked"

/* What is known about a job that was refused or rolled back, or has failed. */
typedef struct RepetitionFacts {
        const JobOptions *options;
        const JobNotes *notes;
        bool stopped; /* a person has canceled the job, or has stopped its unit or command */
        bool unit_masked;
        bool taken_over; /* by this host */
        bool other_job;  /* another job that changes the cluster is queued */
        bool turned_off; /* RepeatAfterOutage=no is set */
        uint64_t now;    /* CLOCK_REALTIME */
} RepetitionFacts;

/* Returns whether the job is repeated. If not, *ret_why is a clause that follows "because", or NULL if nobody would
 * expect a repetition. A pure function. */
bool repetition_is_due(const RepetitionFacts *facts, const char **ret_why);

/* Applies that decision to such a job of the queue. Returns a new job that is not queued yet, or
 * NULL with the reason in *ret_why. */
Job *job_new_repetition(const JobQueue *q, const Job *j, const char *jobs_dir, bool unit_masked, const char **ret_why);

/* Returns the job that repeats `j`, or NULL. */
Job *job_find_repetition(const JobQueue *q, const Job *j);
