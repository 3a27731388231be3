/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares Deephaven's processes with those that ran before a job. `before` and `now` have one entry for each of n
 * hosts. These functions ask nobody. */

#include "protocol/deephaven-facts.h"
#include "protocol/job-notes.h"

/* The order of a start, as the vendor's dh_monit has it: each rank needs those before it. */
typedef enum ProcessRank { RANK_CONFIGURATION, RANK_AUTHENTICATION, RANK_OTHERS, _RANK_END } ProcessRank;

ProcessRank process_rank(const char *name);

/* Returns whether a process ran before, and is not known to run now. */
bool process_is_missing(const DeephavenProcess *before, const DeephavenFacts *now);

/* Returns how long the missing processes of a host, up to that rank, may need; 0 if waiting is of no use. */
uint64_t processes_patience(const DeephavenFacts *before, const DeephavenFacts *now, ProcessRank up_to);

/* Returns whether one that ran before is stopped, and monit is not about to start it. */
bool configuration_server_was_stopped(const DeephavenFacts *before, const DeephavenFacts *now, size_t n);

/* Fills in all of the note but `started` and `not_started`. It borrows from the facts. */
int processes_compare(const DeephavenFacts *before, const DeephavenFacts *now, size_t n, Pool **pool,
                      DeephavenNote *ret) _must_check_;

/* Returns whether /usr/illumon/latest is known to be unchanged on each host of the job that had it. If not, *ret_why
 * says where. */
bool versions_are_as_before(const DeephavenFacts *before, const DeephavenFacts *now, size_t n, char **ret_why);
