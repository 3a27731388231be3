/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The part of a view that matters where timers do the work and nobody watches. */

#include "gather.h"
#include "protocol/probe.h"

bool host_has_timers(const ViewHost *h);
bool view_has_timers(const View *v);

typedef struct EnabledTimers {
        bool known, backup, doctor;
} EnabledTimers;

/* The backup and doctor timers of the hosts that leave the cluster, and of those that stay. */
typedef struct TimerCensus {
        EnabledTimers leaving, staying;
        bool has_nightly_backup;
} TimerCensus;

void timer_census_add(TimerCensus *census, const HostFacts *facts, bool leaves);
/* Returns the names of the timers that leave the cluster, or NULL if there are none. A host that does not answer is
 * taken to have them if nightly backups were made, and no other host has the timer for that. */
const char *timer_census_lost(const TimerCensus *census);

/* If any host has timers, lets the other members' hosts try to reach each other, and sets `cannot_reach`. */
void inspect_logins(const InspectedHosts *hosts, View *v);

/* The figures borrow from the view. */
DoctorFigures *view_doctor_figures(const View *v, Pool **pool);
