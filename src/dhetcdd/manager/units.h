/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The units that the manager starts. The properties that all workers share are in units/worker.conf. */

#include <systemd/sd-bus.h>

#include "dhetcdd/job.h"

/* Builds the StartTransientUnit call that runs dhetcd-worker with `verb`. */
int job_unit_message(sd_bus *bus, const Job *j, const char *verb, sd_bus_message **ret);
/* dhetcd-probe-ID.service, whose answer is written to the file `output`. */
#define PROBE_USEC (150 * USEC_PER_SEC) /* how long it may take; the callers wait a little longer */
int probe_unit_message(sd_bus *bus, const char *id, const char *request, const char *output, sd_bus_message **ret);

/* Returns false also if systemd does not answer. */
bool unit_is_masked(sd_bus *bus, const char *unit);

/* Nothing depends on these two, so nobody waits for systemd's answer. */
void start_recovery_timer(sd_bus *bus);
void start_notify_unit(sd_bus *bus, const Job *j);
