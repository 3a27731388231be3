/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "report-data.h"

DEFINE_RECORD(LineProgress, line_progress,
        FIELD(done),
        FIELD(total),
        FIELD(rate));

DEFINE_RECORD(ReportLine, report_line,
        FIELD(usec),
        FIELD(priority),
        FIELD(message),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(node, .empty = EMPTY_NULL),
        FIELD(step, .empty = EMPTY_NULL),
        FIELD(phase, .empty = EMPTY_NULL),
        FIELD(unit, .empty = EMPTY_NULL),
        FIELD(what, .empty = EMPTY_NULL),
        FIELD_RECORD(progress, line_progress, .flat = true));

DEFINE_RECORD(WriteGap, write_gap,
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(from_usec),
        FIELD(until_usec));

DEFINE_RECORD(TolerancePeriod, tolerance_period,
        FIELD(from_usec),
        FIELD(until_usec),
        FIELD(voters),
        FIELD(tolerance));

DEFINE_RECORD(Report, report,
        FIELD_RECORD(job, job_view),
        FIELD_LIST(lines, report_line),
        FIELD(changes),
        FIELD(system),
        FIELD_LIST(gaps, write_gap),
        FIELD_LIST(tolerance, tolerance_period));
