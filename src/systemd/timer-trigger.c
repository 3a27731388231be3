/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "timer-trigger.h"

#include "disk/calendar.h"
#include "disk/schedule-dates.h"

#define SERVICE_DELAY_MAX (5 * 60 * USEC_PER_SEC) /* The timer's service may have to wait for the network. */

static uint64_t subtract(uint64_t a, uint64_t b) {
        return a > b ? a - b : 0;
}

/* Returns the earliest scheduled time for which a trigger is still on time. */
static uint64_t earliest_on_time(const TimerSettings *settings, uint64_t trigger) {
        return subtract(subtract(subtract(trigger, settings->random_usec), settings->accuracy_usec), SCHEDULE_LATE_MAX);
}

int trigger_matches_calendar(const TimerState *state, const TimerSettings *settings) {
        int result = 0;

        FOREACH_ITEM (entry, settings, entries) {
                uint64_t date;
                int r;

                if (entry->relative)
                        continue;

                r = calendar_dates(entry->text, earliest_on_time(settings, state->elapsed_usec), &date, 1);
                if (r < 0)
                        result = r;
                if (r > 0 && date <= state->elapsed_usec)
                        return 1;
        }
        return result;
}

bool trigger_was_last(const TimerSettings *settings, uint64_t request_usec) {
        uint64_t earliest = earliest_on_time(settings, subtract(request_usec, SERVICE_DELAY_MAX));
        bool matches = false;

        FOREACH_ITEM (entry, settings, entries) {
                uint64_t date;

                if (entry->relative || calendar_dates(entry->text, request_usec, &date, 1) > 0)
                        return false;
                if (calendar_dates(entry->text, earliest, &date, 1) != 0)
                        matches = true;
        }
        return matches;
}

/* systemd replaces a calendar time from before the boot with the time of the boot. If the clock steps forward soon
 * after a boot, a time that has long passed therefore looks recent. The boot time is hardly ever a whole second. */
static bool may_be_scheduled_time(const TimerEntry *entry, int calendar_match) {
        return entry->relative || (calendar_match != 0 && entry->usec % USEC_PER_SEC == 0);
}

TriggerVerdict trigger_judge(const TimerState *state, const TimerSettings *settings, int calendar_match, uint64_t now) {
        bool has_calendar = false, has_relative = false, calendar_passed = false, relative_passed = false;

        if (now > state->elapsed_usec + SERVICE_DELAY_MAX)
                return TRIGGER_DELAYED;
        if (settings->persistent || calendar_match > 0)
                return TRIGGER_DUE;

        FOREACH_ITEM (entry, settings, entries) {
                uint64_t trigger = entry->relative ? state->elapsed_monotonic_usec : state->elapsed_usec;
                bool passed = entry->usec > 0 && entry->usec <= trigger;

                if (passed && entry->usec >= earliest_on_time(settings, trigger) &&
                    may_be_scheduled_time(entry, calendar_match))
                        return TRIGGER_DUE;

                if (entry->relative) {
                        has_relative = true;
                        relative_passed |= passed;
                } else {
                        has_calendar = true;
                        calendar_passed |= passed;
                }
        }

        if (calendar_passed)
                return TRIGGER_NOT_DUE;
        if (relative_passed || (has_relative && !has_calendar))
                return TRIGGER_DUE;

        /* A daemon-reload has erased the time that fired. */
        if (calendar_match == 0 && has_calendar && !has_relative)
                return TRIGGER_NOT_DUE;
        return TRIGGER_UNKNOWN;
}
