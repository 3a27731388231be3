/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The properties of a transient unit, one after another; only the end is checked:
 *
 *   unit_properties_open() → unit_property() … → unit_properties_close() → unit_run()
 *
 * What is the same for all units whose names begin alike, above all their sandbox, is not here but in a drop-in of
 * units/, as dhetcd-job-.service.d: it can be read, measured and overridden like any other. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/cleanup.h"

typedef struct UnitProperties {
        sd_bus_message *message;
        int error; /* the first */
} UnitProperties;

/* Begins the properties of a unit that runs in dhetcd.slice and is unloaded as soon as it has ended. */
int unit_properties_open(sd_bus *bus, const char *unit, const char *description, UnitProperties *ret) _must_check_;

/* `type` and what follows as for sd_bus_message_append(). */
void unit_property(UnitProperties *p, const char *name, const char *type, ...);

/* ExecStart=: `command`, followed by the arguments `more`, which may be NULL. Both lists end with NULL. */
void unit_property_command(UnitProperties *p, const char *const *command, const char *const *more);

/* Sends standard output to a file (unit-io.h), and standard error to the journal. */
void unit_property_output(UnitProperties *p, const char *path);

void unit_property_log_fields(UnitProperties *p, const char *const *fields); /* "NAME=VALUE", NULL at the end */

/* Sets the writable paths (NULL: none); the rest of the host is read-only. */
void unit_property_writable(UnitProperties *p, char *const *paths);

/* Adds the step's journal fields to every line of the unit, so that it is found by job. No MESSAGE_ID: newer versions
 * of systemd give these fields to their own lines on the unit as well, which have one. */
void unit_property_step_fields(UnitProperties *p, const char *job, const char *step, const char *host,
                               const char *unit);

/* Completes the message and passes it to the caller. */
int unit_properties_close(UnitProperties *p, sd_bus_message **ret) _must_check_;
