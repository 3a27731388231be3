/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A vendor's program may start daemons, which must not end with the unit that ran the program. */

#include <systemd/sd-bus.h>

#include "basic/error.h"

/* Moves the processes of a unit with TransientUnit.remains into scopes outside dhetcd.slice, deephaven-*.scope. The
 * unit can then be stopped. The bus must be attached to an event loop, as for unit_run(). */
int unit_release_leftovers(sd_bus *bus, const char *unit, Error **reterr) _must_check_;
