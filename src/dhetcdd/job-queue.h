/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* All jobs this host knows, ended ones too, and the order in which they run: one at a time, first come first served.
 * Pure logic: no bus, no files, no clock of its own. */

#include "basic/config.h"
#include "job.h"

#define JOB_QUEUE_OPEN_MAX 64U

typedef struct JobQueue {
        Job **jobs; /* owned, oldest first */
        size_t n;
        Job *active; /* the job whose unit is being monitored; others may be in the state "running", and wait */
} JobQueue;

void job_queue_done(JobQueue *q);

/* Takes the job over on success. -EEXIST: the id is known; -EXFULL: JOB_QUEUE_OPEN_MAX jobs are open. */
int job_queue_add(JobQueue *q, Job *j) _must_check_;
/* Like job_queue_add() for a job read from disk, without the limit on open jobs. */
int job_queue_load(JobQueue *q, Job *j) _must_check_;
void job_queue_remove(JobQueue *q, Job *j); /* and frees it */

Job *job_queue_find(const JobQueue *q, const char *id);
size_t job_queue_open(const JobQueue *q);

/* The running job, or NULL. The rollback of a finished one waits for others, and was requested while they ran. */
Job *job_queue_running(const JobQueue *q);

/* What to work on now: a running job (a restarted daemon finds one), else the first that waits. NULL: nothing. */
Job *job_queue_next(const JobQueue *q);

/* Returns the job's position among the waiting ones, from 1; 0 if it runs or has ended. */
unsigned job_queue_position(const JobQueue *q, const Job *j);

/* The first waiting job whose time to wait is over; NULL where none. *ret_next (may be NULL) is when the next one will
 * be, UINT64_MAX for never. */
Job *job_queue_expired(const JobQueue *q, uint64_t now, uint64_t *ret_next);

/* Returns an ended job to forget: one that ended more than `keep_days` before now and before the newest two, or that is
 * older than the newest `keep_jobs` that ended in the same state; of backups that succeeded, one that is older than the
 * newest `keep_backups`, and no other. A damaged backup takes the place of no intact one.
 * Routine jobs are counted apart too. Stuck ones, and those marked as kept, stay. NULL where there is none.
 * `is_damaged` may read the disk, so it is called only if there are more than `keep_backups` backups of a reason. */
Job *job_queue_prunable(const JobQueue *q, const Config *keep, uint64_t now,
                        bool (*is_damaged)(const Job *j, const Config *keep));
