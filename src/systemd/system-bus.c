/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "system-bus.h"

#include <poll.h>

#include "basic/names.h"
#include "protocol/deadlines.h"

#define PAUSE (20 * USEC_PER_MSEC)

typedef struct BusHandle {
        sd_bus *first, *current;
        sd_event *event;
        bool given_up;
        struct BusHandle *next;
} BusHandle;

static _Thread_local BusHandle *handles;

static BusHandle **find_handle(const sd_bus *bus) {
        BusHandle **link = &handles;

        while (*link && (*link)->first != bus)
                link = &(*link)->next;
        return link;
}

static int connect_to_bus(sd_event *event, sd_bus **ret) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int r;

        r = sd_bus_open_system(&bus);
        if (r < 0)
                return r;

        r = sd_bus_attach_event(bus, event, SD_EVENT_PRIORITY_NORMAL);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(bus);
        return 0;
}

int bus_open_with_event(sd_bus **ret, Error **reterr) {
        _cleanup_(sd_event_unrefp) sd_event *event = NULL;
        BusHandle *handle;
        int r;

        r = sd_event_new(&event);
        if (r < 0)
                return r;

        r = connect_to_bus(event, ret);
        if (r < 0)
                return fail(reterr, r, "the system bus is unreachable: %s", strerror(-r));

        handle = xmalloc(sizeof(BusHandle));
        *handle = (BusHandle){ .first = *ret, .current = sd_bus_ref(*ret), .event = TAKE_PTR(event), .next = handles };
        handles = handle;
        return 0;
}

sd_bus *bus_close_with_event(sd_bus *bus) {
        BusHandle **link = find_handle(bus), *handle = *link;

        if (!handle)
                return sd_bus_flush_close_unref(bus);

        *link = handle->next;
        sd_bus_flush_close_unref(handle->current);
        sd_bus_unref(handle->first);
        sd_event_unref(handle->event);
        free(handle);
        return NULL;
}

sd_event *bus_event(sd_bus *bus) {
        const BusHandle *handle = *find_handle(bus);

        return handle ? handle->event : sd_bus_get_event(bus);
}

/* sd-bus itself notices a closed socket only when it next reads or writes. */
static bool is_connected(sd_bus *bus) {
        return sd_bus_is_open(bus) > 0 &&
               poll(&(struct pollfd){ .fd = sd_bus_get_fd(bus), .events = POLLRDHUP }, 1, 0) <= 0;
}

bool bus_was_lost(sd_bus *connection, const sd_bus_error *error) {
        return !is_connected(connection) || sd_bus_error_has_name(error, SD_BUS_ERROR_NO_REPLY);
}

/* systemd connects to a new bus only a moment after that has started. */
static int replace_connection(BusHandle *handle) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int r;

        r = connect_to_bus(handle->event, &bus);
        if (r < 0)
                return r;

        r = sd_bus_call_method(bus, "org.freedesktop.DBus", "/org/freedesktop/DBus", "org.freedesktop.DBus",
                               "GetNameOwner", NULL, NULL, "s", SYSTEMD_SERVICE);
        if (r < 0)
                return r;

        sd_bus_close(handle->current);
        sd_bus_unref(handle->current);
        handle->current = TAKE_PTR(bus);
        return 0;
}

sd_bus *bus_current(sd_bus *bus) {
        BusHandle *handle = *find_handle(bus);
        uint64_t deadline = now_boot() + FAULT_PATIENCE;

        if (!handle)
                return bus;

        while (!handle->given_up && !is_connected(handle->current) && replace_connection(handle) < 0) {
                handle->given_up = now_boot() >= deadline;
                (void) poll(NULL, 0, PAUSE / USEC_PER_MSEC);
        }
        return handle->current;
}
