/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* org.dhetcd1.Host: what a host does to itself, for whoever polkit here allows it. */

#include <stdio.h>
#include <systemd/sd-bus.h>
#include <systemd/sd-event.h>

#include "basic/cleanup.h"

typedef struct HostService HostService;

/* Adds the interface to the object on the bus; event loop and bus are borrowed and must outlive it. */
int host_new(sd_event *event, sd_bus *bus, HostService **ret) _must_check_;
HostService *host_free(HostService *h);
DEFINE_CLEANUP(HostService *, host_free)

/* Removes the records of old transactions on this host, and the unfinished files of the job that was just unlocked (may
 * be NULL). */
void host_prune(HostService *h, const char *released);

/* Prints the names of the failpoints of all methods, one a line. Only with -Dfailpoints=true. */
void host_failpoints(FILE *out);
