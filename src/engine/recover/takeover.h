/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job whose own host never comes back is ended by another of its hosts, from what the hosts themselves know: their
 * copies of the plan, and the member list. Here are both sides: the host that takes over, and the old one
 * that came back all the same, and must follow.
 *
 * What keeps them apart: the lock of each host names the address of the one that works on the job, every call says who
 * makes it, and a host heeds no other (-ESTALE). The new one takes all locks before it decides anything; at the end it
 * closes the transaction on each host, with the outcome that the old one finds there. */

#include <stdio.h>

#include "disk/lock-file.h"
#include "engine/work.h"
#include "job-recover.h"

/* Called before a job is recovered. Returns 0 to proceed, a TxnState if the job has ended, or a negative errno. */
int takeover_prepare(Work *w, const Recovery *how, Error **reterr) _must_check_;

/* Called if this host cannot work on the job. A takeover that has not touched anything ends as refused; everything else
 * fails. */
int takeover_not_possible(Work *w, int error, const Error *why, Error **reterr) _must_check_;

/* Whether another host works on the transaction now, or has ended it: 1 yes, 0 no or nobody knows. */
int takeover_was_lost(Work *w);

/* Prints the names of the failpoints of a takeover, one a line, and once more with "promoted:": where the former host
 * had promoted the node. Only with -Dfailpoints=true. */
void takeover_failpoints(FILE *out);
