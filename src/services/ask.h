/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Asks the hosts of a job about Deephaven's processes. The answers from before the job are part of its baseline. */

#include "engine/work.h"

typedef struct ProcessHost {
        const char *address;
        HostClient *client;          /* the roster's, or `own_client` */
        HostClient *own_client;      /* for a host that the roster lacks */
        bool by_login;               /* it is reached through the installer's login */
        const char *admin;           /* the account for dh_monit in that login */
        bool may_lack_key;           /* a failed query is not repeated, because the installer's login is tried next */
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

/* Opens the hosts whose answers from before the job are noted, in that order. */
void process_hosts_open_noted(Work *w, ProcessHosts *ret);

/* These call the wanted hosts at once. A host that does not answer is no error. */
int process_hosts_ask(ProcessHosts *hosts) _must_check_;
void process_hosts_start(ProcessHosts *hosts);

/* Asks the first `n_own` hosts through dhetcd. Where the job has the installer's login, that asks the silent ones and
 * the further nodes. It runs dh_monit as this host's admin user, or else as `admin`, which may be NULL. */
int process_hosts_ask_first(Work *w, char *const *addresses, size_t n_own, const char *admin,
                            ProcessHosts *ret) _must_check_;

/* Notes the last answers as those from before the job, with what an unfinished installation has stopped. */
int processes_note_before(ProcessHosts *hosts, Error **reterr) _must_check_;

/* Asks and notes this host, and the hosts of the roster that have answered the examination. */
int processes_note_roster(Work *w, Error **reterr) _must_check_;

/* Returns whether the job has ended without a process that ran before it. */
bool job_has_lost_processes(const Work *w);
