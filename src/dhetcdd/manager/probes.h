/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Probe, Plan, Examine and Resolve: read-only questions that need etcd and other hosts, which this daemon does not
 * speak to. A transient unit with a worker does, in a sandbox that lets it write nothing but its own runtime directory;
 * it writes its answer, one line of JSON, to a file. */

#include <systemd/sd-bus.h>
#include <systemd/sd-event.h>

#include "protocol/probe.h"

typedef struct Probe Probe;

typedef struct Probes {
        sd_event *event; /* borrowed, like the bus */
        sd_bus *bus;
        Probe *first;
} Probes;

void probes_done(Probes *all);

/* Returns 1, and answers the message when the worker has ended. */
int probe_begin(Probes *all, sd_bus_message *message, const ProbeRequest *request, sd_bus_error *error);

/* The same, but passes the worker's answer to a function, which answers the message or fails. */
typedef int (*ProbeHandler)(sd_bus_message *message, const char *answer, void *userdata, sd_bus_error *error);
int probe_begin_with(Probes *all, sd_bus_message *message, const ProbeRequest *request, ProbeHandler handler,
                     void *userdata, sd_bus_error *error);
