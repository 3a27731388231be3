/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-state.h"

#include <poll.h>
#include <systemd/sd-bus.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define ASK_USEC (3 * USEC_PER_SEC)

/* The property SystemState cannot be used. Before systemd 246, it stays "starting" during a shutdown if the boot has
 * not finished, and a unit that follows a job delays the end of the boot. */
bool host_goes_down(void) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *units = NULL;
        const char *state, *job_type;

        if (sd_bus_open_system(&bus) < 0 || sd_bus_set_method_call_timeout(bus, ASK_USEC) < 0)
                return false;
        if (sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ListUnitsByPatterns", NULL, &units,
                               "asas", 0, 1, "shutdown.target") < 0)
                return false;
        if (sd_bus_message_enter_container(units, 'a', "(ssssssouso)") < 0)
                return false;
        if (sd_bus_message_read(units, "(ssssssouso)", NULL, NULL, NULL, &state, NULL, NULL, NULL, NULL, &job_type,
                                NULL) <= 0)
                return false;

        return streq(state, "active") || streq(job_type, "start");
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
