/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The jobs of other hosts in which this one took part, as it keeps them for itself (host/JOB). */

#include "basic/json-util.h"
#include "job-queue.h"

/* Returns another host's job: { "job", "nodes", "queued_usec", "ended_usec", "state", "text", "host": ADDRESS, … }. The
 * state is how it ended here, or "locked" as long as it has locked this host. NULL where there is none, or it is this
 * host's own. */
json_t *other_job(const char *id);

/* Returns all such jobs that are not in the queue, the oldest first; NULL on OOM. */
json_t *other_jobs(const JobQueue *own);
