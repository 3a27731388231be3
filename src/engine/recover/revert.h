/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdio.h>

#include "engine/work.h"

/* Locks every host and makes sure that an addition that succeeded can be rolled back: the member list is the plan's
 * with the new node, all are in quorum, the files that the undo brings back pass the checks, and, unless `force`, no
 * host was changed since it was unlocked. On failure call work_end_revert_check(). */
int work_check_revert(Work *w, bool force, Error **reterr) _must_check_;

/* Refuses the rollback because of `why` and unlocks every host, waiting for unreachable ones. Returns 0, or TXN_STUCK
 * if one does not return in time: the recovery of the transaction then continues. */
int work_end_revert_check(Work *w, const TxnLimits *limits, const Error *why, Error **reterr) _must_check_;
/* Ends a rollback check whose worker died. Returns TXN_SUCCEEDED, TXN_STUCK or a negative errno. */
int work_recover_revert_check(Work *w, const TxnLimits *limits, Error **reterr) _must_check_;

/* Prints the names of its failpoints, one a line. Only with -Dfailpoints=true. */
void revert_failpoints(FILE *out);
