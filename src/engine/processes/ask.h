/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Asks the hosts of a job about Deephaven's processes. The answers from before the job are part of its baseline. */

#include "engine/work.h"

typedef struct ProcessHost {
        const char *address;
        HostClient *client;          /* the roster's, or `own_client` */
        HostClient *own_client;      /* for a host that the roster lacks */
        bool wanted;                 /* it is among those that are called next */
        StartProcessesRequest start; /* for process_hosts_start() */
} ProcessHost;

typedef struct ProcessHosts {
        Work *work;
        Pool *pool;
        ProcessHost *items;
        DeephavenFacts *facts; /* the last answer of each; they begin as silent */
        size_t n;
} ProcessHosts;

void process_hosts_done(ProcessHosts *hosts);

/* All hosts are wanted at first. */
int process_hosts_open(Work *w, char *const *addresses, ProcessHosts *ret) _must_check_;

/* These call the wanted hosts at once. A host that does not answer is no error. */
int process_hosts_ask(ProcessHosts *hosts) _must_check_;
int process_hosts_start(ProcessHosts *hosts) _must_check_;

/* Notes what runs on these hosts now. `outside` are the other nodes of cluster.cnf, and may be NULL. */
int processes_note_before(Work *w, char *const *addresses, char *const *outside, Error **reterr) _must_check_;

/* The same for this host, and for the hosts of the roster that have answered the examination. */
int processes_note_roster(Work *w, Error **reterr) _must_check_;

/* Returns whether the job has ended without a process that ran before it. */
bool job_has_lost_processes(const Work *w);
