/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "job-recover.h"

/* Finds out whether the cluster has gone on without this job. Returns 0 if the job may be recovered, or the
 * TxnState in which it has ended. Returns -EAGAIN while it has to wait: for this host to catch up, or for a host that
 * may have ended it. Other hosts are asked with `ask`, and after a boot. */
int overtaken_check(Work *w, const Recovery *how, bool ask, Error **reterr) _must_check_;

/* Notes in which boot of this host the job is known to be current. */
int overtaken_note_boot(Work *w, Error **reterr) _must_check_;

/* Ends a job that another host has taken over and ended, once this host's files match. Returns the state. */
int overtaken_end_followed(Work *w, const char *by, bool back, bool failed, Error **reterr) _must_check_;

/* Ends a job that has gone forward on other hosts. Returns the state. */
int overtaken_end_succeeded(Work *w, const Error *text, Error **reterr) _must_check_;
