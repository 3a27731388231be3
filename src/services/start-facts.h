/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "may-start.h"

/* Gathers the input of processes_may_start(). */
void start_facts_gather(Work *w, TxnState state, StartFacts *ret);

/* Applies the rules of processes_may_start() that concern the job rather than etcd or the hosts, and may wait a minute
 * for the commands of a terminated installer. Returns a clause that follows "because", or NULL. */
const char *start_find_obstacle_without_etcd(Work *w, TxnState state);

/* Returns whether the job would be allowed to start Deephaven's services if its installer step failed now. */
bool services_could_be_started(Work *w);
