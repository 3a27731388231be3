/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The worker's part in repeating an interrupted job. The first job records how its recovery has left the site, and
 * dhetcdd decides on a second job. That job gives way to a person until it has started the installer. */

#include "engine/work.h"
#include "protocol/deephaven-facts.h"

/* Writes the RecoveryNote of an interrupted job that is about to end in this state. */
void repetition_note_recovery(Work *w, TxnState state);

/* Returns why the second job has to give up, as a clause that follows "because". Returns NULL if it may go on, and for
 * any other job. `hosts` has the current state of Deephaven. The reason is recorded, and ends the job before its next
 * step. */
const char *repetition_find_obstacle(Work *w, const DeephavenFacts *hosts, size_t n);

/* Like repetition_find_obstacle(), but fails with the reason. */
int repetition_check(Work *w, const DeephavenFacts *hosts, size_t n, Error **reterr) _must_check_;

/* Records that the job itself has changed the installer's cluster.cnf from one text to the other. */
void repetition_accept_edit(Work *w, const char *before, const char *after);
