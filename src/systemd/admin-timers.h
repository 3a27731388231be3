/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An admin's timer is a dhetcd-add@NODE.timer that has got its date from "systemctl edit". dhetcd stores nothing about
 * it, and asks systemd. A stored schedule that names the node takes precedence, even a damaged one. */

#include <systemd/sd-bus.h>

#include "protocol/schedule.h"

/* Appends the admin's timers that can still elapse to the stored schedules. Their node may be a host name. */
int admin_timers_append(sd_bus *bus, ScheduleList *schedules) _must_check_;

/* Returns whether such a timer has just started the node's service. `instance` is NULL if it is the address. */
bool admin_timer_has_elapsed(sd_bus *bus, const ScheduleList *schedules, const char *node, const char *instance);
