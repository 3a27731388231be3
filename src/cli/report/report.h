/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The report of one job as a page that needs nothing else: no script, no other file. */

#include <stdio.h>

#include "report-data.h"

/* All text of the report is escaped. */
char *report_html(const Report *report);

/* report-gaps.c */
void report_find_gaps(Report *report);
/* Returns when the restart that begins with this line was over; 0 where that is not known. */
int64_t report_restarted_at(const Report *report, const ReportLine *first);

/* report-tolerance.c: there is no period if the job has recorded no member list. */
void report_find_tolerance(Report *report);

/* report-svg.c: the timeline; nothing where no step was begun. */
void report_svg(FILE *f, const Report *report);
