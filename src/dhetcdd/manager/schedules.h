/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A schedule is a timer of systemd's. The method SetTimer of this host sets and removes it, and at its date it asks for
 * a job as anybody would (dhetcd-scheduled@.service). */

#include <systemd/sd-bus.h>

#include "protocol/schedule.h"

void schedules_load(ScheduleList *ret);

/* Sets the node's timer, or removes it if `schedule` is NULL. Returns 1, and answers `message` (may be NULL) later.
 * `by` is who asks for a removal; NULL: the nodes were added. */
int schedule_set_timer(sd_bus *bus, sd_bus_message *message, const char *node, const Schedule *schedule,
                       const Requester *by);

/* Removes the schedules that have no node left to add, without waiting for the result. */
void schedules_end(sd_bus *bus, char *const *added, const char *replaced);
