/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The state of a new entry is that of the last one, with the job's changes. These are pure functions. The new entry
 * borrows from their arguments. */

#include "history.h"
#include "protocol/roster.h"

/* `e` says what has happened. This gives it the last entry's state. */
void entry_begin(HistoryEntry *e, const History *h, const HistoryState *state);

/* Returns the host with this address, which is added if it is new; NULL if the entry is full. */
EntryHost *entry_add_host(HistoryEntry *e, const char *address);

void entry_set_member(EntryHost *host);
void entry_set_left(const HistoryEntry *e, EntryHost *host, bool left_out);

/* Applies a job's roster, whose lost hosts have missed the entry. `removed`: although the job has gone back, the member
 * that was to leave is gone. */
int entry_take_roster(HistoryEntry *e, const RosterRecord *roster, bool removed) _must_check_;

/* Makes the nodes of an initial-cluster members, where no entry names any yet. */
int entry_take_initial_cluster(HistoryEntry *e, const char *initial_cluster) _must_check_;

/* Drops the hosts of which there is nothing to say, and notes whether the members have changed. */
void entry_end(HistoryEntry *e, const History *h);

/* Returns a digest of the text in the form of a job ID. */
const char *entry_short_digest(HistoryEntry *e, const char *text);
