/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The job of a schedule's date. */

#include "protocol/schedule.h"
#include "store.h"

const JobKind *scheduled_kind(const Schedule *schedule);

/* Returns whether a date is due by this host's clock, and the host has booted since the schedule was made. */
bool schedule_is_due_after_boot(sd_bus *bus, const ScheduleEntry *entry);

/* Makes the job of the date that is due: a queued one, or a refused one if the date was missed. A date never gets a
 * second job. `unit` (may be NULL) is the calling service. If no date is due, any caller but the schedule's own service
 * gets a job now, which uses up no date. */
int scheduled_job_start(JobStore *s, const ScheduleEntry *entry, const char *unit, Job **ret,
                        Error **reterr) _must_check_;
