/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The part of a view that matters where timers do the work and nobody watches. */

#include "gather.h"
#include "protocol/probe.h"

bool host_has_timers(const ViewHost *h);
bool view_has_timers(const View *v);

/* If any host has timers, lets the other members' hosts try to reach each other, and sets `cannot_reach`. */
void inspect_logins(const InspectedHosts *hosts, View *v);

/* The figures borrow from the view. */
DoctorFigures *view_doctor_figures(const View *v, Pool **pool);
