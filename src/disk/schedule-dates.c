/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "schedule-dates.h"

#include <assert.h>
#include <time.h>

#include "basic/time-of-day.h"
#include "calendar.h"

#define WINDOW_MAX (25 * 3600 * USEC_PER_SEC) /* the longest day */
#define TIMER_SLACK (3 * USEC_PER_SEC)

bool schedule_is_spent(const ScheduleEntry *entry) {
        return entry->last && !entry->unreadable && !entry->schedule.options.retry;
}

const ScheduleEntry *schedule_find_booked(const ScheduleList *all, const Schedule *wanted) {
        FOREACH_ITEM (entry, all, items)
                if (!entry->timer && !entry->unreadable && !schedule_is_spent(entry) &&
                    schedules_coincide(&entry->schedule, wanted))
                        return entry;
        return NULL;
}

/* Returns the time up to which no date needs a job. */
static uint64_t handled_until(const ScheduleEntry *entry, uint64_t now, bool asked) {
        uint64_t until = entry->last ? entry->last->usec : entry->since_usec;

        if (calendar_is_fixed(schedule_calendar(entry)))
                return entry->last ? UINT64_MAX : 0;

        /* A time this far ahead was taken from a wrong clock, and must not silence the schedule. */
        if (until > now + WINDOW_MAX)
                return now - SCHEDULE_LATE_MAX;
        if (asked && !entry->last && until > now - SCHEDULE_LATE_MAX)
                return now - SCHEDULE_LATE_MAX;
        return until;
}

/* Sets *ret to the latest time whose window has closed. No date up to that time may start a job any more. */
static int closed_until(const char *until, uint64_t now, uint64_t *ret) {
        uint64_t end = now - 2 * WINDOW_MAX;

        if (!*until) {
                *ret = now - SCHEDULE_LATE_MAX;
                return 0;
        }

        while (end <= now) {
                int r;

                *ret = end - USEC_PER_SEC;
                r = time_of_day_after(until, end, &end);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Sets *ret to the first date after `after` if that date has come, else to 0. */
static int find_past_date(const char *calendar, uint64_t after, uint64_t now, uint64_t *ret) {
        uint64_t date = 0;
        int r;

        r = calendar_dates(calendar, after, &date, 1);
        if (r < 0)
                return r;

        *ret = r > 0 && date <= now + USEC_PER_SEC ? date : 0;
        return 0;
}

int schedule_due(const ScheduleEntry *entry, uint64_t now, bool asked, DueDate *ret) {
        const char *calendar = schedule_calendar(entry), *until = entry->schedule.until;
        uint64_t handled, closed = 0;
        int r;

        *ret = (DueDate){};
        if (!calendar || schedule_is_spent(entry))
                return 0;

        handled = handled_until(entry, now, asked);
        r = find_past_date(calendar, handled, now, &ret->first);
        if (r < 0)
                return r;
        if (ret->first == 0)
                return 0;

        tzset();
        r = closed_until(until, now, &closed);
        if (r < 0)
                return r;

        r = find_past_date(calendar, closed > handled ? closed : handled, now, &ret->open);
        if (r < 0)
                return r;
        if (!*until)
                return 1;

        r = time_of_day_after(until, ret->open ?: ret->first, &ret->window_end);
        if (r < 0)
                return r;
        return 1;
}

ScheduleMiss schedule_judge(const ScheduleEntry *entry, const DueDate *due, uint64_t timer_started,
                            uint64_t timer_elapsed, uint64_t now) {
        assert(due->first > 0);

        if (timer_started == 0)
                return MISS_TIMER_OFF;
        if (due->open == 0)
                return MISS_TOO_LATE;

        /* Only a window allows members to restart after a boot, when nobody expects it. */
        if (due->window_end == 0 && entry->since_usec < due->open && due->open < timer_started)
                return MISS_TOO_LATE;
        if (timer_started < due->open && timer_elapsed + TIMER_SLACK < due->open && due->open + TIMER_SLACK < now)
                return MISS_TIMER_MOVED;
        return MISS_NONE;
}

const char *schedule_date_to_string(char ret[static SCHEDULE_DATE_SIZE], uint64_t usec) {
        time_t seconds = (time_t) (usec / USEC_PER_SEC);
        struct tm tm;

        if (!localtime_r(&seconds, &tm) || strftime(ret, SCHEDULE_DATE_SIZE, "%a %Y-%m-%d %H:%M:%S %Z", &tm) == 0)
                return "an unknown date";
        return ret;
}
