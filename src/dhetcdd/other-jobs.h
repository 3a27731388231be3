/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The jobs that are not in the queue, and can only be shown: those of other hosts in which this one took part, as it
 * keeps them for itself (host/JOB), those of 0.1.0, and those whose record cannot be read. */

#include "job-queue.h"
#include "protocol/job-view.h"

/* Returns -ENOENT if there is no such job. The state of another host's job is how it ended here, or "locked" as long as
 * it has locked this host. The caller has not found the ID in the queue, and frees *ret also after a failure. */
int other_job(const char *id, JobView *ret) _must_check_;

typedef struct OtherJobs {
        JobView *items; /* the oldest first */
        size_t n_items;
} OtherJobs;

int other_jobs_read(const JobQueue *own, OtherJobs *jobs) _must_check_;
void other_jobs_done(OtherJobs *jobs);
