/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The report of one job as a page that needs nothing else: no script, no other file. */

#include <stdio.h>

#include "basic/json-util.h"

/* `data`: {"job": what GetJob returns, "lines": [{"usec", "priority", "message", …}], "gaps": of report_gaps(),
 * "tolerance": of report_tolerance(), "changes": what GetChanges returns; none where that is not allowed}.
 * All text of it is escaped. NULL on OOM. */
char *report_html(const json_t *data);

/* report-gaps.c: when the cluster took no writes, where that is known: an array of {"host": the one that was restarted,
 * "from_usec", "until_usec"}, of upper bounds. NULL on OOM. */
json_t *report_gaps(const json_t *data);
/* When the restart of a host that begins with this line was over; 0 where that is not known. */
json_int_t report_restarted_at(const json_t *lines, size_t from, const char *host);

/* report-tolerance.c: an array of {"from_usec", "until_usec", "voters", "tolerance": how many more voters could have
 * failed; negative without a quorum}. It is empty if the job has recorded no member list. NULL on OOM. */
json_t *report_tolerance(const json_t *data);

/* report-svg.c: the timeline; nothing where no step was begun. */
void report_svg(FILE *f, const json_t *data);
