/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "admin-timers.h"

#include <glob.h>

#include "basic/names.h"
#include "basic/node-name.h"
#include "basic/string-util.h"
#include "timer-state.h"

#define TIMERS "dhetcd-add@*.timer"
#define ENABLED_TIMERS "/etc/systemd/system/timers.target.wants/" TIMERS
#define PLACEHOLDER_DATE "1970-01-01 00:00:00 UTC" /* of the template */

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
                if (strv_append(names, name) < 0)
                        return -ENOMEM;
        return r;
}

static int list_enabled(char ***names) {
        _cleanup_(globfree) glob_t found = {};

        if (glob(ENABLED_TIMERS, 0, NULL, &found) == GLOB_NOSPACE)
                return -ENOMEM;

        STRV_FOREACH (path, found.gl_pathv)
                if (strv_append_once(names, strrchr(*path, '/') + 1) < 0)
                        return -ENOMEM;
        return 0;
}

static int open_dates(sd_bus *bus, const char *timer, const char *property, const char *type, sd_bus_message **ret) {
        _cleanup_free_ char *path = NULL;
        int r;

        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", timer, &path);
        if (r < 0)
                return r;

        r = sd_bus_get_property(bus, SYSTEMD_SERVICE, path, TIMER_INTERFACE, property, NULL, ret, type);
        if (r < 0)
                return r;

        return sd_bus_message_enter_container(*ret, 'a', type + 1);
}

static int read_calendar_dates(sd_bus *bus, const char *timer, char ***dates) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        const char *date;
        int r;

        r = open_dates(bus, timer, "TimersCalendar", "a(sst)", &reply);
        if (r < 0)
                return r;

        while ((r = sd_bus_message_read(reply, "(sst)", NULL, &date, NULL)) > 0)
                if (!streq(date, PLACEHOLDER_DATE) && strv_append(dates, date) < 0)
                        return -ENOMEM;
        return r;
}

/* OnBootSec= and its siblings. */
static int read_relative_dates(sd_bus *bus, const char *timer, char ***dates) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        const char *base;
        uint64_t usec;
        int r;

        r = open_dates(bus, timer, "TimersMonotonic", "a(stt)", &reply);
        if (r < 0)
                return r;

        while ((r = sd_bus_message_read(reply, "(stt)", &base, &usec, NULL)) > 0) {
                _cleanup_free_ char *date = NULL;
                char span[32];

                span_to_string(usec, span);
                date = format("%s=%s", base, span);
                if (!date || strv_append(dates, date) < 0)
                        return -ENOMEM;
        }
        return r;
}

/* The list has room for the entry. */
static int append_timer(sd_bus *bus, const char *timer, ScheduleList *list) {
        _cleanup_free_ char *node = node_name_of_unit(timer);
        ScheduleEntry *entry = list->items + list->n_items;
        _cleanup_strv_ char **dates = NULL;
        const ScheduleEntry *other;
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

        /* A relative date comes again after a boot. */
        r = read_relative_dates(bus, timer, &dates);
        if (r < 0 || (state.spent && !dates))
                return r;

        r = read_calendar_dates(bus, timer, &dates);
        if (r < 0 || !dates)
                return r;

        *entry = (ScheduleEntry){
                .schedule.nodes = pool_texts(&list->pool, (char *[]){ node, NULL }),
                .schedule.options = pool_take_json(&list->pool, json_object()),
                .schedule.on = pool_take(&list->pool, strv_join(dates, "; ")),
                .schedule.until = "",
                .timer = pool_strdup(&list->pool, timer),
        };
        if (!entry->schedule.nodes || !entry->schedule.options || !entry->schedule.on || !entry->timer)
                return -ENOMEM;

        list->n_items++;
        return 0;
}

int admin_timers_append(sd_bus *bus, ScheduleList *schedules) {
        _cleanup_strv_ char **timers = NULL;
        ScheduleEntry *items;
        int r;

        r = list_active(bus, &timers);
        if (r < 0)
                return r;

        r = list_enabled(&timers);
        if (r < 0 || !timers)
                return r;

        items = pool_calloc(&schedules->pool, schedules->n_items + strv_length(timers), sizeof(ScheduleEntry));
        if (!items)
                return -ENOMEM;
        for (size_t i = 0; i < schedules->n_items; i++)
                items[i] = schedules->items[i];
        schedules->items = items;

        strv_sort(timers);
        STRV_FOREACH (timer, timers) {
                r = append_timer(bus, *timer, schedules);
                if (r < 0)
                        return r;
        }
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

                *ret_name = strdup(*timer);
                return *ret_name ? 1 : -ENOMEM;
        }
        return 0;
}
