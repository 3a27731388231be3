/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What systemd says of a timer. All times are CLOCK_REALTIME, and 0 if there is none. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/cleanup.h"

#define TIMER_INTERFACE "org.freedesktop.systemd1.Timer"

typedef struct TimerState {
        bool active; /* it is started, and not masked */
        bool spent;  /* it is started, and has no date left */
        uint64_t started_usec, elapsed_usec;
        uint64_t boot_usec; /* when systemd itself started */
} TimerState;

int timer_read_state(sd_bus *bus, const char *timer, TimerState *ret) _must_check_;
