/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* All that the report of a job shows. */

#include "protocol/job-view.h"

typedef struct LineProgress {
        int64_t done, total, rate;
} LineProgress;
DECLARE_RECORD_PART(LineProgress, line_progress);

/* A line of the journal. */
typedef struct ReportLine {
        int64_t usec;
        int priority;
        const char *message, *host, *node, *step, *phase, *unit, *what;
        const LineProgress *progress; /* valid with `what`, which is the unit of its figures */
} ReportLine;
DECLARE_RECORD_PART(ReportLine, report_line);

/* An upper bound of a time in which the cluster took no writes. */
typedef struct WriteGap {
        const char *host; /* the one that was restarted */
        int64_t from_usec, until_usec;
} WriteGap;
DECLARE_RECORD_PART(WriteGap, write_gap);

typedef struct TolerancePeriod {
        int64_t from_usec, until_usec;
        int64_t voters;
        int64_t tolerance; /* how many more voters could have failed; negative without a quorum */
} TolerancePeriod;
DECLARE_RECORD_PART(TolerancePeriod, tolerance_period);

typedef struct Report {
        Pool *pool;
        JobView job;
        const ReportLine *lines;
        size_t n_lines;
        const json_t *changes; /* { ADDRESS: FileChanges }; NULL if this user may not see them */
        WriteGap *gaps;
        size_t n_gaps;
        TolerancePeriod *tolerance;
        size_t n_tolerance;
        const char *system; /* the versions on the host that writes the report */
} Report;
DECLARE_RECORD(Report, report);
