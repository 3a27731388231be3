/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* verb-schedule.c, for the other verbs. Each returns an exit code, and has said a failure. */

#include <systemd/sd-bus.h>

#include "protocol/schedule.h"

int schedules_read(sd_bus *bus, ScheduleList *ret, json_t **ret_json);
void schedules_print(const ScheduleList *schedules);

/* For a job that starts now. An --until= that has just passed makes a window of almost a day. */
void warn_of_long_window(void);

/* What dhetcd-scheduled@.service does: if a date of the schedule of this node is due, its job is made and followed. */
int schedules_start(sd_bus *bus, const ScheduleList *schedules, const char *node);

/* Removes a schedule whose job has started. With --retry, dhetcdd removes the schedule once a job has succeeded. A
 * missed schedule stays, so that the doctor finds it. */
int schedules_remove_if_started(sd_bus *bus, const char *node);
