/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The end of a job: finds out whether Deephaven runs. The result changes no outcome. */

#include "engine/work.h"

/* Waits a bounded time for the wanted services, after putting them back if processes_may_start() allows that. Fails
 * only with -ESHUTDOWN: then the next boot has to look. */
int processes_conclude(Work *w, TxnState state, Error **reterr) _must_check_;

/* Starts the services on the hosts that answer, while the rollback is still waiting for another host. Returns false if
 * this job has nothing to start. */
bool processes_start_early(Work *w);

/* Queries the services again just before the job first starts the installer, because a person may have stopped some
 * since the job started. A host that gives no answer keeps its earlier one. */
int processes_renew_baseline(Work *w, Error **reterr) _must_check_;

/* Notes what is down at this moment, while the installer is running. */
int processes_note_now(Work *w) _must_check_;
