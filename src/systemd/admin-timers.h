/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An admin's timer is a dhetcd-add@NODE.timer that has got its date from "systemctl edit". dhetcd stores only when it
 * last ran, and asks systemd for the rest. A stored schedule that names the node takes precedence, even a
 * damaged one. */

#include <systemd/sd-bus.h>

#include "protocol/schedule.h"
#include "timer-state.h"

/* Appends the admin's timers to the stored schedules, except those that have had their last run. Their node may be a
 * host name. Sets `next_usec` and `fault` of all entries. */
int admin_timers_append(sd_bus *bus, ScheduleList *schedules) _must_check_;

/* Finds the timer that has started dhetcd-scheduled@INSTANCE.service. Returns 1, or 0 if no timer has. */
int admin_timer_find_running(sd_bus *bus, const char *instance, char **ret_name, TimerState *ret_state) _must_check_;

/* Returns 1 if the timer of a stored schedule is not armed for the next time of `on`. Returns 0 if it is, or if there
 * is no next time. */
int timer_is_overridden(sd_bus *bus, const char *timer, const TimerState *state, const char *on) _must_check_;
