/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A host that dies in the middle of a job, and never comes back, holds up nobody: the job ends without it, and keeps
 * its address in JOBS-DIR/JOB/lost-hosts.json. Should it return, dhetcd-recover.timer brings it to the same end. */

#include "engine/work.h"

/* Whether a call failed because of the host: it is off, was installed anew, or is cut off. */
bool host_is_unreachable(int error);

/* Reads the addresses of the hosts that were left out, as an array that the caller frees. */
int lost_host_read_list(const Work *w, json_t **ret, char **reterr) _must_check_;
int lost_host_write_list(const Work *w, const json_t *list, char **reterr) _must_check_;
bool lost_host_is_listed(Work *w, const json_t *list, const Host *h);

/* Continues the job without the host. `why` is for the journal; it may be NULL. */
int lost_host_leave_out(Work *w, Host *h, const char *why, char **reterr) _must_check_;

/* Reloads the lost hosts when a job resumes; those that answer take part again. `address` (may be NULL) is one that the
 * operator leaves out: returns -EINVAL if it is not another host of the job, or if it answers. */
int lost_host_recall(Work *w, const char *address, char **reterr) _must_check_;

/* For TxnOps: gives up unreachable new nodes, without confirmation, once retries have run out. */
bool lost_host_give_up(void *world);
/* Returns a sentence naming the new nodes that a completed job lacks, or NULL if there are none. Caller frees. */
char *lost_host_missing(Work *w);

/* Whether that job has left hosts out: their locks are soon released, or their hosts are off. */
bool lost_host_is_expected(const char *job);

/* Before a job that has gone forward unlocks its hosts: those that have returned, also while this worker ran, get the
 * "finish" that they have missed, and take part again. One on which that fails is left to lost_host_follow(). */
int lost_host_catch_up(Work *w, char **reterr) _must_check_;

/* After the job has ended, brings the hosts that have returned to the same outcome, and removes them from the list. */
int lost_host_follow(Work *w, char **reterr) _must_check_;
/* The same again and again, whenever a host accepts connections, until none is left. */
int lost_host_watch(Work *w, char **reterr) _must_check_;
/* For a restore or rescue that is stuck: stops the members that it has left out and that have returned. */
void lost_host_stop_left_out(Work *w);
