/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A host that dies in the middle of a job, and never comes back, holds up nobody: the job ends without it, and its
 * entry in the history says so. Should the host return, it catches up by itself. */

#include "engine/work.h"

/* Whether a call failed because of the host: it is off, was installed anew, or is cut off. */
bool host_is_unreachable(int error);

/* The job's log lists the hosts that have missed a part of it. */
bool lost_host_is_listed(const Work *w, const Host *h);
int lost_host_set_listed(Work *w, const Host *h, bool listed, Error **reterr) _must_check_;

/* Continues the job without the host. `why` is for the journal; it may be NULL. */
int lost_host_leave_out(Work *w, Host *h, const Error *why, Error **reterr) _must_check_;

/* Reloads the lost hosts when a job resumes; those that answer take part again. `address` (may be NULL) is one that the
 * operator leaves out: returns -EINVAL if it is not another host of the job, or if it answers. */
int lost_host_recall(Work *w, const char *address, Error **reterr) _must_check_;

/* For TxnOps: gives up unreachable new nodes, without confirmation, once retries have run out. */
bool lost_host_give_up(Work *w);
/* Returns a sentence naming the new nodes that a completed job lacks, or NULL if there are none. Caller frees. */
Error *lost_host_missing(Work *w);

/* Before a job that has gone forward unlocks its hosts: those that have returned, also while this worker ran, get the
 * "finish" that they have missed, and take part again. One on which that fails catches up after the job. */
int lost_host_catch_up(Work *w, Error **reterr) _must_check_;
