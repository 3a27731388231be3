/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What node_exporter's textfile collector may show of the jobs of this host. Nothing here knows the bus. */

#include "disk/backup/backup-store.h"
#include "job-queue.h"

#define METRICS_FILE "dhetcd.prom"

/* The metrics as text, in Prometheus' exposition format: how many jobs of each state there are, and of the job that
 * ended last its result, its times and its steps, as the logs below `jobs_dir` record. */
char *metrics_format(const JobQueue *q, const char *jobs_dir, const BackupStore *store);
