/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdio.h>

#include "engine/plan.h"

/* The main function of dhetcd-history.service. Exchanges histories and brings this host in line. While a member is
 * unreachable, or a host that could form a second cluster, it does so again as soon as that host is back. It keeps
 * nothing of its own: every round begins with what the hosts have then. */
int history_keep(PlanLookup lookup, int cancel_fd, Error **reterr) _must_check_;

/* Prints the names of the failpoints, one a line. Only with -Dfailpoints=true. */
void history_failpoints(FILE *out);
