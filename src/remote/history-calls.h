/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The methods of org.dhetcd1.Host about the history. They fail with -ENOPKG on a host with a release before 1.3.0. */

#include "disk/history/history.h"
#include "host-client.h"

/* Asks for the host's status and, unless `ret` is NULL, for its history. `known` is a history that may have all of its
 * entries, which then are not transferred. */
int host_read_history(HostClient *h, const History *known, HistoryStatus *ret_status, History *ret,
                      Error **reterr) _must_check_;

/* Gives `next` to a host whose history is `present`. `job` is the one that has locked the host, or NULL. With `quiet`
 * the host does not begin to look after its new entries. */
int host_write_history(HostClient *h, const char *job, const History *present, const History *next,
                       OrderVerdict verdict, bool quiet, Error **reterr) _must_check_;

int host_note_history(HostClient *h, const NoteHistoryRequest *request, Error **reterr) _must_check_;
