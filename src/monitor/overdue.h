/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A timer does not elapse for a date at which the host was off, or the timer stopped. dhetcd-schedules.service finds
 * such dates, and starts the schedule's service for them. */

#include <stdbool.h>
#include <systemd/sd-bus.h>

#include "basic/error.h"

/* Calls `on_failure` for each service that systemd does not start. */
typedef int OverdueFailure(sd_bus *bus, const char *unit, const char *cause, Error **reterr);
int overdue_start(sd_bus *bus, OverdueFailure *on_failure, Error **reterr) _must_check_;

/* A service that fails without making a job is started again every 5 minutes. Returns whether this failure of the unit
 * for the same date was reported since the boot, and remembers it otherwise. */
bool overdue_failure_is_known(const char *unit);
