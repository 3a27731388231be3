/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A connection to the system bus that has its own event loop, and outlasts a restart of the bus.
 *
 * sd-bus cannot reopen a connection. The first connection therefore remains the caller's handle, and bus_current()
 * returns its replacement. The functions for units in this directory call bus_current() themselves. A handle belongs
 * to the thread that has opened it. */

#include <stdbool.h>
#include <systemd/sd-bus.h>
#include <systemd/sd-event.h>

#include "basic/error.h"

int bus_open_with_event(sd_bus **ret, Error **reterr) _must_check_;
sd_bus *bus_close_with_event(sd_bus *bus);
DEFINE_CLEANUP(sd_bus *, bus_close_with_event)

/* Returns the connection to use now, which is borrowed. If the last one is lost, this waits up to FAULT_PATIENCE for
 * the bus and systemd, and returns the lost connection if they stay away. A bus that does not come from
 * bus_open_with_event() is returned as it is. */
sd_bus *bus_current(sd_bus *bus);

/* Returns the event loop, which is the same for all connections of a handle. */
sd_event *bus_event(sd_bus *bus);

/* Returns whether a call on this connection has failed because the bus, or systemd's own connection to it, was lost. */
bool bus_was_lost(sd_bus *connection, const sd_bus_error *error);
