/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "compare.h"
#include "may-act.h"

/* Gathers the input of processes_may_start(). */
void start_facts_gather(Work *w, TxnState state, ActFacts *ret);

/* Applies the rules of processes_may_start() that concern the job rather than etcd or the hosts, and may wait a minute
 * for the commands of a terminated installer. Returns a clause that follows "because", or NULL. */
const char *start_find_obstacle_without_etcd(Work *w, TxnState state);

/* Returns whether the job would be allowed to start Deephaven's services if its installer step failed now. */
bool services_could_be_started(Work *w);

/* Applies act_find_start_obstacle(), and then compares the versions of Deephaven on the hosts. If it returns false,
 * *ret_why is a clause that follows "because", and the caller frees it. */
bool processes_may_start(const ActFacts *facts, const Comparison *hosts, char **ret_why);
