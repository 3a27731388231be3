/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a job's steps will come to, from the steps themselves, after the preflight has found the hosts:
 *
 *   {"steps": […], "seconds", "outage_seconds", "members_after"}
 *
 * A step: {"index", "step", "title", "node" (null: it is for the job), "hosts", "changes", "skipped", "restarts",
 *          "perhaps", "why", "seconds", "outage_seconds", "rollback", "point_of_no_return"}
 *
 * Times are estimates. NULL on OOM. */

#include "work.h"

#define FORECAST_RESTART_SECONDS 4U /* stopped, started, rejoined: measured 2 to 4 */

json_t *forecast_job(Work *w);

/* Returns the estimated duration of a step in seconds. */
unsigned forecast_seconds(Work *w, const Step *step);

/* Whether the job is a replacement whose dead member has to leave before the restarts, to save the quorum. */
bool forecast_removes_dead_early(const Work *w);
