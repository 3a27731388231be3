/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What systemd says of a timer. Times are CLOCK_REALTIME unless noted, and 0 if there is none. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/record.h"

#define TIMER_INTERFACE "org.freedesktop.systemd1.Timer"

typedef struct TimerState {
        bool active;  /* it is started, and not masked */
        bool spent;   /* it is started, and has no date left */
        bool running; /* it has fired, and its service has not finished */
        uint64_t started_usec, elapsed_usec;
        uint64_t elapsed_monotonic_usec; /* the same moment as elapsed_usec, in CLOCK_MONOTONIC */
        uint64_t next_usec;              /* when it fires next, including any random delay */
        uint64_t boot_usec;              /* when systemd itself started */
} TimerState;

int timer_read_state(sd_bus *bus, const char *timer, TimerState *ret) _must_check_;

typedef struct TimerEntry {
        const char *text; /* a calendar expression, or a setting such as "OnBootUSec=5min 0s" */
        bool relative;

        /* The time that systemd last calculated, in CLOCK_MONOTONIC for a relative entry. While the timer is running,
         * this is the time that fired. A daemon-reload then resets it to 0. */
        uint64_t usec;
} TimerEntry;

typedef struct TimerSettings {
        Pool *pool;
        TimerEntry *entries; /* without the placeholder of dhetcd-add@.timer */
        size_t n_entries;
        uint64_t random_usec, accuracy_usec;
        bool persistent;
} TimerSettings;

void timer_settings_done(TimerSettings *settings);

/* The caller calls timer_settings_done() also after a failure. */
int timer_read_settings(sd_bus *bus, const char *timer, TimerSettings *ret) _must_check_;
