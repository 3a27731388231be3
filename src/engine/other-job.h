/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Another job may hold a host's lock, and be about to change the cluster. */

#include "retry.h"

/* Polls until the query finds no other job. Returns -EBUSY if waiting is disabled or times out. */
int other_job_wait(Work *w, Attempt is_free, void *userdata, Error **reterr) _must_check_;

/* Returns whether this job takes the host's lock over. The host must have failed to end the job that holds the lock,
 * and this job must remove its member or replace its data. */
bool other_job_yields(const Work *w, const HostFacts *facts);

/* Returns 1 if no other job has locked the host, or 0 with a sentence that names that job. */
int other_job_leaves_free(const Work *w, const char *host, const HostFacts *facts, Error **reterr) _must_check_;

/* Returns -EBUSY if the lock belongs to another job of this host: that job is stuck, and is not retried while this one
 * runs. */
int other_job_can_end(const char *host, const char *job, const char *coordinator, Error **reterr) _must_check_;
