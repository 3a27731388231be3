/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The steps of a transaction as its log records them, in the order in which they began:
 *
 *   [{"step", "state", "started_usec", "ended_usec", "undo_usec", "undone_usec", "why", "hosts": {ADDRESS: SHA-256}}]
 * state is "running", "done", "skipped", "failed", "undoing" or "undone"; what has not happened is null. "hosts"
 * are those it changes, with the hash of what each had before. NULL on OOM. */

#include "txn/txn-log.h"

json_t *job_steps(const TxnRecords *records);
