/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Lists the instances of dhetcd-add@.service or dhetcd-scheduled@.service that are starting or have failed. */

#include <systemd/sd-bus.h>

#include "basic/error.h"
#include "basic/record.h"

typedef struct FrontUnit {
        const char *name;
        const char *node;      /* the instance: an address, a host name, or a typo */
        uint32_t start_job;    /* the ID of systemd's start or restart job; 0 if the unit has failed */
        uint64_t started_usec; /* CLOCK_REALTIME */
} FrontUnit;

typedef struct FrontUnits {
        Pool *pool;
        FrontUnit *items;
        size_t n_items;
} FrontUnits;

void front_units_done(FrontUnits *units);

/* With `scheduled`, lists the units of manual timers, but not those of stored schedules, which have jobs of their own.
 * The caller calls front_units_done() also after a failure. */
int front_units_list(sd_bus *bus, bool scheduled, FrontUnits *ret, Error **reterr) _must_check_;
