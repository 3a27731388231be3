/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The jobs that are not in the queue, and can only be shown: those of other hosts in which this one took part, as it
 * keeps them for itself (host/JOB), those of 0.1.0, and those whose record cannot be read. */

#include "basic/json-util.h"
#include "job-queue.h"

/* Returns another host's job: { "job", "nodes", "queued_usec", "ended_usec", "state", "text", "host": ADDRESS, … }. The
 * state is how it ended here, or "locked" as long as it has locked this host. For a record that cannot be read, see
 * job_view_unreadable(). NULL where there is none. The caller has not found the ID in the queue. */
json_t *other_job(const char *id);

/* Returns all such jobs that are not in the queue, the oldest first; NULL on OOM. */
json_t *other_jobs(const JobQueue *own);
