/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Which date of a schedule is due, and whether its job may still begin. Every date that has come gets one job, which
 * is refused if the date was missed; several missed dates share one. All times are CLOCK_REALTIME. */

#include "basic/string-util.h"
#include "protocol/schedule.h"

/* Without a window, a job begins at most this late. */
#define SCHEDULE_LATE_MAX (60 * USEC_PER_SEC)

typedef struct DueDate {
        uint64_t first;      /* the oldest date that has no job */
        uint64_t open;       /* a date without a job for which it is not too late, or 0 */
        uint64_t window_end; /* of `open`, else of `first`; 0: the schedule has no window */
} DueDate;

/* Returns 1 if a date has come that has no job, else 0. With `asked`, somebody has started the schedule's service: a
 * date of the last minute then counts even if the schedule is younger. Fails if the dates cannot be calculated. */
int schedule_due(const ScheduleEntry *entry, uint64_t now, bool asked, DueDate *ret) _must_check_;

/* Returns whether the schedule has had its only date. */
bool schedule_is_spent(const ScheduleEntry *entry);

/* Returns the stored schedule that coincides with `wanted` and is still pending, or NULL. */
const ScheduleEntry *schedule_find_booked(const ScheduleList *all, const Schedule *wanted);

typedef enum ScheduleMiss {
        MISS_NONE,
        MISS_TIMER_OFF,   /* somebody has stopped or masked the timer */
        MISS_TIMER_MOVED, /* the timer was active at the date and did not elapse: somebody has edited it */
        MISS_TOO_LATE,
} ScheduleMiss;

/* The timer has been active since `timer_started` (0: it is not active), and last elapsed at `timer_elapsed`. */
ScheduleMiss schedule_judge(const ScheduleEntry *entry, const DueDate *due, uint64_t timer_started,
                            uint64_t timer_elapsed, uint64_t now);

/* Formats a date as this host's clock shows it. The result is valid until the block ends. */
#define SCHEDULE_DATE(usec) schedule_date_to_string((char[SCHEDULE_DATE_SIZE]){ 0 }, usec)
#define SCHEDULE_DATE_SIZE 64U
const char *schedule_date_to_string(char ret[static SCHEDULE_DATE_SIZE], uint64_t usec);
