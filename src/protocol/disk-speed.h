/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* When a disk is too slow for etcd. Every figure is the median time of several syncs, in microseconds. */

#include "basic/string-util.h"

#define SYNC_GUIDANCE_USEC (10 * USEC_PER_MSEC) /* etcd's guidance for the syncs of its WAL */
#define SYNC_FACTOR 3U                          /* so many times slower is much slower */
#define SYNC_SAMPLES_MIN 3U                     /* fewer are no measurement */

static inline bool sync_exceeds_guidance(uint64_t usec) {
        return usec > SYNC_FACTOR * SYNC_GUIDANCE_USEC;
}

/* `members` is 0 if their figure is unknown. */
static inline bool sync_is_slow(uint64_t usec, uint64_t members) {
        return sync_exceeds_guidance(usec) && usec / SYNC_FACTOR > members;
}

/* Sorts the figures, and returns the lower median; 0 if there are none. */
uint64_t sync_median(uint64_t *usec, size_t n);
