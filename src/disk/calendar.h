/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "basic/cleanup.h"

#define CALENDAR_FIXED_DATE "%Y-%m-%d %H:%M:%S UTC" /* an event that occurs once, for strftime() */
#define CALENDAR_FIXED_SIZE 32U

/* Returns the event that occurs once, at this time; "" if the time is out of range. */
const char *calendar_fix(uint64_t usec, char ret[static CALENDAR_FIXED_SIZE]);
bool calendar_is_fixed(const char *event);

/* The reverse of calendar_fix(). Returns 0 for any other event. */
uint64_t calendar_fixed_date(const char *event);

/* The next date (CLOCK_REALTIME, microseconds) of a calendar event, as systemd-analyze works it out. Returns 1, or 0
 * where none is to come; -EINVAL for what is no calendar event, -ENOENT where there is no systemd-analyze. */
int calendar_next(const char *event, uint64_t *ret) _must_check_;

/* Likewise the first `n` dates that come after `after`; returns how many there are. Before systemd 244 it returns
 * -EINVAL for every event but a full date in UTC or in local time. */
int calendar_dates(const char *event, uint64_t after, uint64_t *ret, size_t n) _must_check_;

/* Parses up to n dates from the output of systemd-analyze calendar. Returns their number. */
size_t calendar_parse(const char *output, uint64_t *ret, size_t n);
