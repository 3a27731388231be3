/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "admin-timers.h"

#include <glob.h>

#include "basic/names.h"
#include "basic/node-name.h"
#include "basic/string-util.h"
#include "disk/add-timer.h"
#include "disk/calendar.h"
#include "disk/schedule-dates.h"
#include "disk/timer-stamp.h"
#include "timer-state.h"
#include "timer-trigger.h"
#include "unit-queue.h"

#define TIMERS "dhetcd-add@*.timer"
#define ENABLED_TIMERS "/etc/systemd/system/timers.target.wants/" TIMERS

static int list_active(sd_bus *bus, char ***names) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        const char *name;
        int r;

        r = sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ListUnitsByPatterns", NULL, &reply,
                               "asas", 1, "active", 1, TIMERS);
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(reply, 'a', "(ssssssouso)");
        if (r < 0)
                return r;

        while ((r = sd_bus_message_read(reply, "(ssssssouso)", &name, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
                                        NULL)) > 0)
                strv_append(names, name);
        return r;
}

static void list_enabled(char ***names) {
        _cleanup_(globfree) glob_t found = {};

        if (glob(ENABLED_TIMERS, 0, NULL, &found) == GLOB_NOSPACE)
                out_of_memory();

        STRV_FOREACH (path, found.gl_pathv)
                strv_append_once(names, strrchr(*path, '/') + 1);
}

static bool has_future_time(const TimerSettings *settings) {
        uint64_t date;

        FOREACH_ITEM (entry, settings, entries)
                if (!entry->relative && calendar_next(entry->text, &date) > 0)
                        return true;
        return false;
}

static const char *find_fault(const TimerState *state, const TimerSettings *settings) {
        if (settings->n_entries == 0)
                return TIMER_NO_TIME;
        if (!state->active)
                return TIMER_STOPPED;
        if (!state->spent)
                return settings->random_usec > 0 ? TIMER_RANDOM_DELAY : NULL;
        if (has_future_time(settings))
                return TIMER_NOT_ARMED;

        /* Relative entries come first. They fire again after a boot. */
        if (settings->entries[0].relative)
                return state->elapsed_usec > 0 ? NULL : TIMER_NOT_ARMED;
        return TIMER_EXPIRED;
}

static bool has_had_last_run(const char *node, const TimerState *state, const TimerSettings *settings) {
        uint64_t requested = timer_stamp_read(node);

        /* The extra second allows for a file system's clock, which lags behind the timer's. */
        if (requested > 0 && trigger_was_last(settings, requested + USEC_PER_SEC))
                return true;
        if (state->elapsed_usec == 0)
                return false;

        return trigger_judge(state, settings, trigger_matches_calendar(state, settings), state->elapsed_usec) ==
               TRIGGER_DUE;
}

/* A timer whose start is still queued looks like a stopped one. Every calendar timer waits for time-sync.target. */
static void find_delayed_start(sd_bus *bus, const char *timer, Pool **pool, ScheduleEntry *entry) {
        _cleanup_strv_ char **awaited = NULL;

        if (!streq(entry->fault, TIMER_STOPPED) || unit_list_awaited(bus, timer, &awaited) < 0 || !awaited)
                return;

        entry->fault = TIMER_WAITING;
        entry->waits_for = pool_texts(pool, awaited);
}

/* The list has room for the entry. */
static int append_timer(sd_bus *bus, const char *timer, ScheduleList *list) {
        _cleanup_free_ char *node = node_name_of_unit(timer);
        ScheduleEntry *entry = list->items + list->n_items;
        _cleanup_strv_ char **dates = NULL;
        _cleanup_(timer_settings_done) TimerSettings settings = {};
        const ScheduleEntry *other;
        const char *fault;
        TimerState state;
        int r;

        if (!node)
                return 0;

        other = schedule_list_find(list, node);
        if (other && !other->timer && streq(other->schedule.nodes[0], node))
                return 0;

        r = timer_read_state(bus, timer, &state);
        if (r < 0)
                return r;

        r = timer_read_settings(bus, timer, &settings);
        if (r < 0)
                return r;

        /* A timer that has had its last run is no longer a schedule. */
        fault = find_fault(&state, &settings);
        if (streq(fault, TIMER_EXPIRED) && has_had_last_run(node, &state, &settings))
                return 0;

        if (other && !other->timer && state.next_usec > 0)
                fault = TIMER_BLOCKED;

        FOREACH_ITEM (time, &settings, entries)
                strv_append(&dates, time->text);

        *entry = (ScheduleEntry){
                .schedule.nodes = pool_texts(&list->pool, (char *[]){ node, NULL }),
                .schedule.on = pool_take(&list->pool, strv_join(dates, "; ")),
                .schedule.until = "",
                .timer = pool_strdup(&list->pool, timer),
                .fault = fault,
                .persistent = settings.persistent,
                .next_usec = state.next_usec,
        };

        find_delayed_start(bus, timer, &list->pool, entry);
        list->n_items++;
        return 0;
}

int timer_is_overridden(sd_bus *bus, const char *timer, const TimerState *state, const char *on) {
        _cleanup_(timer_settings_done) TimerSettings settings = {};
        uint64_t wanted;
        int r;

        if (calendar_is_fixed(on))
                r = calendar_dates(on, now_real(), &wanted, 1);
        else
                r = calendar_next(on, &wanted);
        if (r <= 0)
                return r;

        /* The timer has fired since its state was read, so `wanted` may already be the time after that. */
        if (state->next_usec > 0 && state->next_usec <= now_real())
                return 0;

        r = timer_read_settings(bus, timer, &settings);
        if (r < 0)
                return r;

        return state->next_usec / USEC_PER_SEC != wanted / USEC_PER_SEC || settings.accuracy_usec > SCHEDULE_LATE_MAX;
}

static bool has_calendar_entry(sd_bus *bus, const char *timer, const char *on) {
        _cleanup_(timer_settings_done) TimerSettings settings = {};

        if (timer_read_settings(bus, timer, &settings) < 0)
                return false;

        FOREACH_ITEM (entry, &settings, entries)
                if (streq(entry->text, on))
                        return true;
        return false;
}

/* A timer that has started or fired while the clock was ahead takes the dates up to that time for past ones. systemd
 * does not revise that when the clock is set back. Returns the first such date that is still to come, or 0. */
static uint64_t find_skipped_date(sd_bus *bus, const char *timer, const TimerState *state, const char *on) {
        uint64_t passed = state->elapsed_usec > state->started_usec ? state->elapsed_usec : state->started_usec;
        uint64_t now = now_real(), date;

        if ((passed <= now && !state->spent) || calendar_dates(on, now, &date, 1) <= 0 || date == state->next_usec)
                return 0;

        /* After one restart the timer has the right timestamps, but has still counted from its previous start. */
        return date <= passed || (state->spent && has_calendar_entry(bus, timer, on)) ? date : 0;
}

static void inspect_stored(sd_bus *bus, Pool **pool, ScheduleEntry *entry) {
        _cleanup_free_ char *timer = add_timer_of(entry);
        TimerState state;
        uint64_t skipped;

        if (timer_read_state(bus, timer, &state) < 0)
                return;

        entry->next_usec = state.next_usec;
        if (schedule_is_spent(entry) && entry->last->missed && state.next_usec > entry->last->usec)
                entry->fault = TIMER_BLOCKED;
        if (entry->unreadable || schedule_is_spent(entry) || state.running)
                return;

        skipped = find_skipped_date(bus, timer, &state, entry->schedule.on);
        if (!state.active)
                entry->fault = TIMER_STOPPED;
        else if (skipped > 0) {
                entry->next_usec = skipped;
                entry->fault = TIMER_NOT_ARMED;
        } else if (timer_is_overridden(bus, timer, &state, entry->schedule.on) > 0)
                entry->fault = TIMER_OVERRIDDEN;
        find_delayed_start(bus, timer, pool, entry);
}

/* A random delay is harmless unless it separates a timer from another one. */
static void excuse_single_timer(ScheduleList *schedules) {
        size_t armed = 0;

        FOREACH_ITEM (entry, schedules, items)
                armed += entry->timer && entry->next_usec > 0;

        FOREACH_ITEM (entry, schedules, items)
                if (armed < 2 && streq(entry->fault, TIMER_RANDOM_DELAY))
                        entry->fault = NULL;
}

int admin_timers_append(sd_bus *bus, ScheduleList *schedules) {
        _cleanup_strv_ char **timers = NULL;
        ScheduleEntry *items;
        int r;

        FOREACH_ITEM (entry, schedules, items)
                inspect_stored(bus, &schedules->pool, entry);

        r = list_active(bus, &timers);
        if (r < 0)
                return r;

        list_enabled(&timers);
        if (!timers)
                return 0;

        items = pool_calloc(&schedules->pool, schedules->n_items + strv_length(timers), sizeof(ScheduleEntry));
        for (size_t i = 0; i < schedules->n_items; i++)
                items[i] = schedules->items[i];
        schedules->items = items;

        strv_sort(timers);
        STRV_FOREACH (timer, timers) {
                r = append_timer(bus, *timer, schedules);
                if (r < 0)
                        return r;
        }

        excuse_single_timer(schedules);
        return 0;
}

int admin_timer_find_running(sd_bus *bus, const char *instance, char **ret_name, TimerState *ret_state) {
        _cleanup_strv_ char **timers = NULL;
        int r;

        r = list_active(bus, &timers);
        if (r < 0)
                return r;

        STRV_FOREACH (timer, timers) {
                _cleanup_free_ char *name = node_name_of_unit(*timer);

                if (!streq(name, instance))
                        continue;

                r = timer_read_state(bus, *timer, ret_state);
                if (r < 0)
                        return r;
                if (!ret_state->running)
                        continue;

                *ret_name = xstrdup(*timer);
                return 1;
        }
        return 0;
}
