/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Judges Deephaven's services by one question: a service is wanted if monit monitors it, now or before the job. These
 * functions ask nobody. */

#include "protocol/deephaven-facts.h"
#include "protocol/job-notes.h"

typedef struct Comparison {
        const DeephavenFacts *before, *now; /* each has one entry for every host */
        size_t n;
        bool installer_ran; /* so a service may have been stopped where nobody has seen it */
        bool is_installed;  /* it has also run to its end */
        size_t own_host;    /* the index of the job's host; 0 if that host is not listed */
} Comparison;

/* Marks the services of a host that were wanted before an unfinished installation, whose answers are `earlier`. */
void processes_inherit(const DeephavenFacts *earlier, size_t n, DeephavenFacts *facts);

/* Makes `facts`, a newer answer of the same host, fit to replace the answer from before the job. */
void processes_update(const DeephavenFacts *earlier, DeephavenFacts *facts);

/* Returns how long the services of a host, up to that rank, may need since the last progress; 0 if waiting is of no
 * use. */
uint64_t processes_patience(const Comparison *c, size_t host, ProcessRank up_to);

/* Returns a number that grows while monit is starting services. */
unsigned processes_progress(const Comparison *c);

/* Returns whether one that ran before is stopped, and monit is not about to start it. */
bool configuration_server_was_stopped(const Comparison *c);

/* Returns whether Deephaven can be called running, although some services may be in question. It needs a configuration
 * server, and an authentication server if one is wanted. Apart from hosts that do not answer, the trouble has to be
 * confined to one host, or to one service on any number of hosts. */
bool deephaven_is_mostly_up(const Comparison *c);

/* Returns whether a process may have ended or begun since the first answers. */
bool processes_have_changed(const Comparison *c);

/* Corrects the second of two answers of a host: a process that has ended in between is not up. */
void processes_compare_looks(const DeephavenFacts *first, DeephavenFacts *second);

/* Returns whether the job's installer has run to its end, and has started this process. */
bool process_began_with_installer(const Comparison *c, size_t host, const DeephavenProcess *now);

/* Fills in all of the note but `started`, `not_started`, `downtime` and `needs_restart`. It borrows from the facts. */
void processes_compare(const Comparison *c, Pool **pool, DeephavenNote *ret);

typedef enum PutBack { PUT_BACK_NOTHING, PUT_BACK_MONITOR, PUT_BACK_START } PutBack;

/* Returns what undoes the installer's stop of a service, if the job may start anything at all. */
PutBack process_put_back(const DeephavenProcess *before, const DeephavenFacts *now);

/* Returns why the job leaves all services of a host alone; NULL if it puts them back, at once if monit is down. */
const char *processes_obstacle(const DeephavenFacts *before, const DeephavenFacts *now);

/* Returns whether no host is known to have another /usr/illumon/latest. Unless the installer only reinstalls, every
 * host of the job that ran a process must also have answered. If the result is false, *ret_why names the host. */
bool versions_are_as_before(const Comparison *c, bool reinstalls, char **ret_why);
