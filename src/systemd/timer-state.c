/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "timer-state.h"

#include <time.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define UNIT_INTERFACE "org.freedesktop.systemd1.Unit"
#define PLACEHOLDER_DATE "1970-01-01 00:00:00 UTC" /* of dhetcd-add@.timer */

static int read_time(sd_bus *bus, const char *path, const char *interface, const char *name, uint64_t *ret) {
        return sd_bus_get_property_trivial(bus, SYSTEMD_SERVICE, path, interface, name, NULL, 't', ret);
}

static int read_next_elapse(sd_bus *bus, const char *path, uint64_t *ret) {
        uint64_t calendar, relative;
        struct timespec now;
        int r;

        r = read_time(bus, path, TIMER_INTERFACE, "NextElapseUSecRealtime", &calendar);
        if (r < 0)
                return r;

        r = read_time(bus, path, TIMER_INTERFACE, "NextElapseUSecMonotonic", &relative);
        if (r < 0)
                return r;

        *ret = calendar == UINT64_MAX ? 0 : calendar;
        if (relative == 0 || relative == UINT64_MAX)
                return 0;
        if (clock_gettime(CLOCK_MONOTONIC, &now) < 0)
                return -errno;

        relative += now_real() - ((uint64_t) now.tv_sec * USEC_PER_SEC + (uint64_t) now.tv_nsec / 1000);
        if (*ret == 0 || relative < *ret)
                *ret = relative;
        return 0;
}

int timer_read_state(sd_bus *bus, const char *timer, TimerState *ret) {
        _cleanup_free_ char *path = NULL, *load = NULL, *state = NULL;
        int r;

        *ret = (TimerState){};
        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", timer, &path);
        if (r < 0)
                return r;

        r = sd_bus_get_property_string(bus, SYSTEMD_SERVICE, path, UNIT_INTERFACE, "LoadState", NULL, &load);
        if (r < 0)
                return r;

        r = sd_bus_get_property_string(bus, SYSTEMD_SERVICE, path, UNIT_INTERFACE, "SubState", NULL, &state);
        if (r < 0)
                return r;
        ret->spent = streq(state, "elapsed");
        ret->running = streq(state, "running");
        ret->active = streq(load, "loaded") && (ret->spent || streq(state, "waiting") || ret->running);

        r = read_time(bus, path, UNIT_INTERFACE, "ActiveEnterTimestamp", &ret->started_usec);
        if (r < 0)
                return r;

        r = read_time(bus, path, TIMER_INTERFACE, "LastTriggerUSec", &ret->elapsed_usec);
        if (r < 0)
                return r;

        r = read_time(bus, path, TIMER_INTERFACE, "LastTriggerUSecMonotonic", &ret->elapsed_monotonic_usec);
        if (r < 0)
                return r;

        r = read_next_elapse(bus, path, &ret->next_usec);
        if (r < 0)
                return r;

        return read_time(bus, SYSTEMD_PATH, SYSTEMD_MANAGER, "UserspaceTimestamp", &ret->boot_usec);
}

/* ---- settings ---- */

void timer_settings_done(TimerSettings *settings) {
        free(settings->entries);
        pool_free(settings->pool);
}

static int read_timer_entry(sd_bus_message *reply, Pool **pool, TimerEntry *entry) {
        const char *text;
        uint64_t delay;
        char span[32];
        int r;

        if (entry->relative) {
                r = sd_bus_message_read(reply, "(stt)", &text, &delay, &entry->usec);
                if (r <= 0)
                        return r;

                span_to_string(delay, span);
                entry->text = pool_format(pool, "%s=%s", text, span);
        } else {
                r = sd_bus_message_read(reply, "(sst)", NULL, &text, &entry->usec);
                if (r <= 0)
                        return r;

                entry->text = pool_strdup(pool, text);
        }
        return 1;
}

static int read_timer_entries(sd_bus *bus, const char *path, bool relative, TimerSettings *settings) {
        const char *property = relative ? "TimersMonotonic" : "TimersCalendar", *type = relative ? "a(stt)" : "a(sst)";
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        TimerEntry entry = { .relative = relative };
        int r;

        r = sd_bus_get_property(bus, SYSTEMD_SERVICE, path, TIMER_INTERFACE, property, NULL, &reply, type);
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(reply, 'a', type + 1);
        if (r < 0)
                return r;

        while ((r = read_timer_entry(reply, &settings->pool, &entry)) > 0) {
                if (streq(entry.text, PLACEHOLDER_DATE))
                        continue;

                settings->entries = xreallocarray(settings->entries, settings->n_entries + 1, sizeof(TimerEntry));
                settings->entries[settings->n_entries++] = entry;
        }
        return r;
}

int timer_read_settings(sd_bus *bus, const char *timer, TimerSettings *ret) {
        _cleanup_free_ char *path = NULL;
        int persistent, r;

        *ret = (TimerSettings){};
        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", timer, &path);
        if (r < 0)
                return r;

        r = read_timer_entries(bus, path, /* relative= */ true, ret);
        if (r < 0)
                return r;

        r = read_timer_entries(bus, path, /* relative= */ false, ret);
        if (r < 0)
                return r;

        r = sd_bus_get_property_trivial(bus, SYSTEMD_SERVICE, path, TIMER_INTERFACE, "Persistent", NULL, 'b',
                                        &persistent);
        if (r < 0)
                return r;
        ret->persistent = persistent;

        r = read_time(bus, path, TIMER_INTERFACE, "RandomizedDelayUSec", &ret->random_usec);
        if (r < 0)
                return r;

        return read_time(bus, path, TIMER_INTERFACE, "AccuracyUSec", &ret->accuracy_usec);
}
