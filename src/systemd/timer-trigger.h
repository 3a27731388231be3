/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides whether a manual timer has fired at its scheduled time. systemd also fires a calendar timer when it is edited
 * or started, if a matching time has passed since it last fired or started. */

#include "timer-state.h"

typedef enum TriggerVerdict {
        TRIGGER_DUE,
        TRIGGER_NOT_DUE, /* the timer fired, but not at a scheduled time */
        TRIGGER_DELAYED, /* the service started too long after the timer fired */
        TRIGGER_UNKNOWN,
} TriggerVerdict;

/* Returns 1 if an OnCalendar= expression matches shortly before the last trigger, 0 if none does, or a negative errno.
 * It runs systemd-analyze, which can answer only from systemd 244 on. */
int trigger_matches_calendar(const TimerState *state, const TimerSettings *settings) _must_check_;

/* Returns true if a job that the timer requested at `request_usec` was the run for its last calendar time. An
 * expression that systemd-analyze cannot evaluate is assumed to match. */
bool trigger_was_last(const TimerSettings *settings, uint64_t request_usec);

/* A pure function for a timer that is running. `calendar_match` is the result of trigger_matches_calendar(). */
TriggerVerdict trigger_judge(const TimerState *state, const TimerSettings *settings, int calendar_match, uint64_t now);
