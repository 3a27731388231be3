/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The installer may stop an etcd member, for example if monit supervises etcd. The job starts such a member once. */

#include "services/ask.h"
#include "inspect/view.h"

typedef struct MembersBefore {
        ProcessHosts hosts;
        HostFacts *facts; /* one for each of `hosts`; empty if the host did not answer */
        HostFacts own;
        View view;
} MembersBefore;

void members_before_done(MembersBefore *before);

/* Records the state of the members before an installer run. An addition waits for all of them to serve, and gets an
 * error if they do not. *ret is valid all the same. Always call members_before_done(). */
int members_await(Work *w, MembersBefore *ret, Error **reterr) _must_check_;

/* Queries etcd once, and returns whether it lacks a quorum or a member at this moment. */
bool members_are_missing(Work *w);

/* Lists the running members in the job log, directly before a run. No other member is ever started. */
int members_note_running(Work *w, const MembersBefore *before, Error **reterr) _must_check_;

/* Starts each listed member that the run has stopped, if that is safe, and records the others in the job's notes.
 * `veto` is NULL, or a clause that says why none may be started. Returns whether any member was found stopped. */
bool members_put_back(Work *w, const ProcessHosts *hosts, const char *veto);

/* Does the same in a recovery, if the interrupted worker has not, under the rules for starting Deephaven's services. */
void members_recover(Work *w, TxnState state);

/* Fails if the job's installer may stop a member that the job could not start again. */
int members_check_restartable(Work *w, const View *v, Error **reterr) _must_check_;
