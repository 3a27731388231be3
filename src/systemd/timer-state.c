/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "timer-state.h"

#include "basic/names.h"
#include "basic/string-util.h"

#define UNIT_INTERFACE "org.freedesktop.systemd1.Unit"

static int read_time(sd_bus *bus, const char *path, const char *interface, const char *name, uint64_t *ret) {
        return sd_bus_get_property_trivial(bus, SYSTEMD_SERVICE, path, interface, name, NULL, 't', ret);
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
        ret->active = streq(load, "loaded") && (ret->spent || streq(state, "waiting") || streq(state, "running"));

        r = read_time(bus, path, UNIT_INTERFACE, "ActiveEnterTimestamp", &ret->started_usec);
        if (r < 0)
                return r;

        r = read_time(bus, path, TIMER_INTERFACE, "LastTriggerUSec", &ret->elapsed_usec);
        if (r < 0)
                return r;

        return read_time(bus, SYSTEMD_PATH, SYSTEMD_MANAGER, "UserspaceTimestamp", &ret->boot_usec);
}
