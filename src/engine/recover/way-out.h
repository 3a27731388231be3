/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "txn/txn.h"

/* A stuck job keeps its locks, and with them keeps out the commands that would mend the cluster. So once its retries
 * have run out while a quorum serves, a job gives up the other hosts on which it fails, or else the step. It then ends
 * as failed, and unlocks. Those hosts catch up by the history. A change of members is stuck for a while first: nothing
 * was wrong before it, and it can still succeed or put everything back. */
TxnWayOut way_out_find(Work *w, const Error *why);
