/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host keeps of jobs: a record of each, RECORDS/JOB, with its snapshots. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/error.h"

typedef struct HistoryLimits {
        unsigned keep_jobs, keep_days;
} HistoryLimits;

/* The jobs that are neither among the newest `keep_jobs`, those that succeeded and all others counted apart, nor at
 * most `keep_days` older than now, or than the newest two: of both, one is enough to be old. `open_job` (may be NULL)
 * is never old and does not count. `now` is CLOCK_REALTIME in microseconds. *ret is a string vector, NULL where there
 * are none. */
int host_history_old(const char *records, const char *open_job, const HistoryLimits *limits, uint64_t now, char ***ret,
                     Error **reterr) _must_check_;
