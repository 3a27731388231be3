/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job for whoever asks: job.json, and what its plan and its log record. */

#include "job.h"

/* job.json with "unit", "reason", "steps", "backup", "cluster_id" and "hosts": [ { "address", "hostname", "name" (as a
 * member), "before", "after" (whether it was a member before the job, and is after it; null: not known) } ]. NULL on
 * OOM; what cannot be read is reported as the reason, for a view never fails. */
json_t *job_view(const Job *j, const char *jobs_dir);

/* What a job that has succeeded has changed of its hosts' files, as text; "{}" where nothing is known. Caller frees. */
char *job_changes(const Job *j, const char *jobs_dir);

/* Stands in for the view of a job whose record in PARENT/ID cannot be read: its state is "unreadable". NULL on OOM. */
json_t *job_view_unreadable(const char *id, const char *parent, const char *why);
