/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Adds an entry to the voter history in the job's log if this member list differs from the last one in the number of
 * voters, or of those that the job has found dead. The report draws the fault tolerance from it.
 * Never fails the job. */
void voter_history_note(Work *w, const EtcdMembers *members);
