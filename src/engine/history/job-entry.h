/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A job's part in the history. It writes to the hosts that it has locked, this one first. */

#include "disk/history/history.h"
#include "engine/work.h"

/* Once all hosts are locked: gives them one history, adopts a change of members that was made by hand, and makes the
 * last entry the one that the job's calls name from now on. */
int history_join(Work *w, Error **reterr) _must_check_;

/* Records on every host that the job only goes forward, whoever recovers it. May be repeated. */
int history_decide(Work *w, Error **reterr) _must_check_;

/* The same for one host that has missed the decision. Safe to call from on_hosts(). */
int history_tell_decision(Work *w, Host *h, Error **reterr) _must_check_;

/* Records the job's end before any host is unlocked. A job that has put everything back, on every host, gets no
 * entry. May be repeated. */
int history_close(Work *w, bool back, Error **reterr) _must_check_;

/* Fills in which job it is, on which host, for whom, and when. */
int entry_describe_job(const Work *w, const char *host, HistoryEntry *e, Error **reterr) _must_check_;

/* Returns whether the entry has one of the members that the job has found. If not, it is of another cluster. */
bool entry_has_member_of(const HistoryEntry *e, const Work *w);
