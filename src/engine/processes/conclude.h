/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The end of a job: finds out whether the processes of Deephaven that ran before it still run. */

#include "engine/work.h"

/* Waits a bounded time for the missing processes, after starting them if Plan.may_start_processes allows that. The
 * result is noted, and changes no outcome. Fails only with -ESHUTDOWN: then the next boot has to look. */
int processes_conclude(Work *w, TxnState state, Error **reterr) _must_check_;
