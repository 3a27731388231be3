/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A shutdown or reboot that was scheduled with "shutdown TIME". logind refuses logins during its last five minutes. */

#include <stdint.h>

/* logind keeps this file for every user to read. Unlike its bus property, a plain ssh login can read it too. */
#define SCHEDULED_SHUTDOWN_FILE "/run/systemd/shutdown/scheduled"

/* Both return the time of the shutdown in CLOCK_REALTIME, or 0 if none is known. The text is untrusted. */
uint64_t scheduled_shutdown_parse(const char *text);
uint64_t scheduled_shutdown_of_this_host(void);
