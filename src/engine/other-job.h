/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Another job may hold a host's lock, and be about to change the cluster. */

#include "work.h"

/* Returns 1 and a sentence that names the other job, or 0 if there is none. */
typedef int (*LockQuery)(Work *w, void *userdata, Error **ret_by, Error **reterr);

/* Waits until the query finds no job. Returns -EBUSY if waiting is disabled or times out. */
int other_job_wait(Work *w, LockQuery ask, void *userdata, Error **reterr) _must_check_;

/* Returns whether this job takes the host's lock over. The host must have failed to end the job that holds the lock,
 * and this job must remove its member or replace its data. */
bool other_job_yields(const Work *w, const HostFacts *facts);

/* Answers as a LockQuery, from a host's facts. */
int other_job_has_locked(const Work *w, const char *host, const HostFacts *facts, Error **ret_by,
                         Error **reterr) _must_check_;

/* Returns -EBUSY if the lock belongs to another job of this host: that job is stuck, and is not retried while this one
 * runs. */
int other_job_can_end(const char *host, const char *job, const char *coordinator, Error **reterr) _must_check_;
