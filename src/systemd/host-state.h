/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "basic/cleanup.h"

/* Whether this host's systemd is shutting down. Blocks for at most 3 s; false where it cannot be asked. */
bool host_goes_down(void);

/* Returns whether systemd has a stop or restart job for the unit. Blocks for at most 3 s; false if it cannot be
 * asked. */
bool unit_is_being_stopped(const char *unit);

/* Sleeps. Returns -ECANCELED when the descriptor is readable; without one, -ESHUTDOWN if this host is shutting down. */
int sleep_or_cancel(int cancel_fd, uint64_t usec) _must_check_;
