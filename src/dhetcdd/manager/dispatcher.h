/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Runs the queue: gives one job at a time a worker, ends it with the result of its log, and has old jobs pruned. */

#include "store.h"

typedef struct Dispatcher Dispatcher;

int dispatcher_new(JobStore *store, Dispatcher **ret) _must_check_;
Dispatcher *dispatcher_free(Dispatcher *d);

/* Cancels an open job, as "dhetcd cancel" requests. */
void dispatcher_cancel(Dispatcher *d, Job *j);

/* Returns whether dispatcher_stop() would let the job continue. */
bool dispatcher_job_outlives_stop(const Dispatcher *d, const Job *j);

/* Handles the stop of a unit that has requested an open job. Returns true if the job continues without the unit. */
bool dispatcher_stop(Dispatcher *d, Job *j);

/* Returns the repetition of an interrupted job that would give way to a person's request, because it has not started
 * the installer. Returns NULL if there is none. */
Job *dispatcher_find_yielding(const Dispatcher *d);

/* Cancels that repetition. Call it once the request has been accepted. */
void dispatcher_yield(Dispatcher *d);
