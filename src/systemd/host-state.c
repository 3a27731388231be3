/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-state.h"

#include <poll.h>
#include <systemd/sd-bus.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define ASK_USEC (3 * USEC_PER_SEC)

bool host_goes_down(void) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *ask = NULL, *answer = NULL;
        const char *state = NULL;
        int r;

        r = sd_bus_open_system(&bus);
        if (r >= 0)
                r = sd_bus_message_new_method_call(bus, &ask, SYSTEMD_SERVICE, SYSTEMD_PATH,
                                                   "org.freedesktop.DBus.Properties", "Get");
        if (r >= 0)
                r = sd_bus_message_append(ask, "ss", SYSTEMD_MANAGER, "SystemState");
        if (r >= 0)
                r = sd_bus_call(bus, ask, ASK_USEC, NULL, &answer);
        if (r >= 0)
                r = sd_bus_message_read(answer, "v", "s", &state);
        return r >= 0 && streq(state, "stopping");
}

bool unit_is_being_stopped(const char *unit) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *jobs = NULL;
        const char *name = NULL, *type = NULL;

        if (sd_bus_open_system(&bus) < 0 || sd_bus_set_method_call_timeout(bus, ASK_USEC) < 0)
                return false;
        if (sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ListJobs", NULL, &jobs, NULL) < 0)
                return false;
        if (sd_bus_message_enter_container(jobs, 'a', "(usssoo)") < 0)
                return false;

        while (sd_bus_message_read(jobs, "(usssoo)", NULL, &name, &type, NULL, NULL, NULL) > 0)
                if (streq(name, unit))
                        return streq(type, "stop") || streq(type, "restart");
        return false;
}

/* What cannot be canceled any more must not hold up the shutdown of this host either. */
static bool gives_way(int cancel_fd) {
        return cancel_fd < 0 && host_goes_down();
}

int sleep_or_cancel(int cancel_fd, uint64_t usec) {
        struct pollfd p = { .fd = cancel_fd, .events = POLLIN };
        int r;

        if (gives_way(cancel_fd))
                return -ESHUTDOWN;
        r = poll(&p, cancel_fd >= 0 ? 1 : 0, (int) (usec / USEC_PER_MSEC));
        if (r < 0 && errno != EINTR)
                return -errno;
        if (r > 0)
                return -ECANCELED;
        return gives_way(cancel_fd) ? -ESHUTDOWN : 0;
}
