/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What follows from the timing of a call. A host does its work at an unknown time between the request and the reply,
 * and on a busy host these can be far apart. */

#include <stdbool.h>
#include <stdint.h>

/* Both times are taken on this host. */
typedef struct CallTimes {
        uint64_t sent, answered;
} CallTimes;

/* Returns the smallest clock difference that explains the time in a reply. It is positive if the host is ahead. */
int64_t call_clock_skew(CallTimes call, int64_t remote_usec);

/* Returns true if the listener of one survey was certainly running during a connection attempt of another survey, given
 * that every attempt was refused. */
bool surveys_overlap(CallTimes listener, CallTimes caller);
