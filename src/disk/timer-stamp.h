/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Records when a manual timer last requested a job, because systemd forgets at boot that a timer has fired. A stamp is
 * an empty file with that modification time. `node` is the timer's instance: an address or a host name. */

#include <stdint.h>

#include "basic/names.h"
#include "basic/cleanup.h"

#define TIMER_STAMPS_DIR DHETCD_STATE_DIR "/timers"

int timer_stamp_write(const char *node) _must_check_;

/* Returns the time in CLOCK_REALTIME, or 0 if there is no stamp. */
uint64_t timer_stamp_read(const char *node);
