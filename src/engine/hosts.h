/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What several steps do to hosts. */

#include "work.h"

/* For check(): sets the reason why there is nothing to do, and returns 0. */
int skip_step(Error **ret_why, const char *why);

/* Calls Describe on a host that need not be in the roster, and may not have dhetcd. Returns 1 if it has answered, 0 if
 * not, and -ECANCELED after a cancellation. */
int describe_address(Work *w, const char *address, HostFacts *ret) _must_check_;

/* What is done to one host. It runs beside the others of its kind, each in a thread: it may use the host's client, and
 * of the job what does not change meanwhile; no transaction and no etcd client. */
typedef int (*HostWork)(Work *w, Host *h, Error **reterr);

/* Runs the function in parallel for all hosts that `wanted` selects (NULL: all). The first failure in the order of the
 * hosts is returned, with the texts of all, once all have ended. */
int on_hosts(Work *w, bool (*wanted)(const Work *w, const Host *h), HostWork work, Error **reterr) _must_check_;

/* The same for questions: all hosts are asked, and their reach in the roster stays as it is. */
typedef int (*HostQuery)(Work *w, Host *h, void *userdata, Error **reterr);
int query_hosts(Work *w, HostQuery query, void *userdata) _must_check_;

/* As on_hosts(), with an argument that all threads share. */
int on_hosts_with(Work *w, bool (*wanted)(const Work *w, const Host *h), HostQuery work, void *userdata,
                  Error **reterr) _must_check_;

/* Refreshes h->facts. */
int describe_host(Work *w, Host *h, Error **reterr) _must_check_;

/* Needs no roster. */
int describe_this_host(const Work *w, HostFacts *ret, Error **reterr) _must_check_;

/* Selects hosts for on_hosts(). */
static inline bool is_member(const Work *w, const Host *h) {
        return host_is_member(h);
}
static inline bool is_new(const Work *w, const Host *h) {
        return h->joins > 0;
}

/* Locks a host for the job; the request's coordinator is set to this host. */
int lock_for_job(Work *w, Host *h, LockRequest request, Error **reterr) _must_check_;

/* Takes a snapshot of the host before the present step. */
int snapshot_host(Work *w, Host *h, Error **reterr) _must_check_;

/* Saves the plan, and sends it to every host that the job has locked. */
int distribute_plan(Work *w, Error **reterr) _must_check_;

/* Whether a job about other hosts may have asked any of them for its lock. */
bool others_were_asked(const Work *w);

/* Copies what the vendor's scripts of this job have printed on other hosts into this host's journal, each once. It
 * takes a moment, as their journals may be late: it is done where the job waits for something else, and at its end. */
void relay_scripts(Work *w);
