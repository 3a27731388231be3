/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A host that dies in the middle of a job, and never comes back, holds up nobody: the job ends without it, and keeps
 * its address in JOBS-DIR/JOB/lost-hosts.json. Should it return, dhetcd-recover.timer brings it to the same end. */

#include "jobs/work.h"

/* Whether a call failed because of the host: it is off, was installed anew, or is cut off. */
bool host_is_unreachable(int error);

/* The addresses of those that were left out, as an array that the caller frees. */
int lost_host_read_list(const Work *w, json_t **ret, char **reterr) _must_check_;
int lost_host_write_list(const Work *w, const json_t *list, char **reterr) _must_check_;
bool lost_host_is_listed(Work *w, const json_t *list, const Host *h);

/* The job goes on without it. `why` is for the journal; it may be NULL. */
int lost_host_leave_out(Work *w, Host *h, const char *why, char **reterr) _must_check_;

/* What a worker that goes on must know. Those that are back take part again. With `address` (may be NULL) the operator
 * leaves one out himself. -EINVAL: it is no other host of the job, or it answers. */
int lost_host_recall(Work *w, const char *address, char **reterr) _must_check_;

/* For TxnOps: new nodes are given up without a question, once everything was tried for long enough. */
bool lost_host_give_up(void *world);
/* Which of them a job that has gone forward lacks, as a sentence that the caller frees; NULL: none. */
char *lost_host_missing(Work *w);

/* Whether that job has left hosts out: their locks are soon released, or their hosts are off. */
bool lost_host_is_expected(const char *job);

/* The job has ended: those that are back come to the same end as the others, and are forgotten. */
int lost_host_follow(Work *w, char **reterr) _must_check_;
