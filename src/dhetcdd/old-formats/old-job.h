/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/job-view.h"
#include "txn/txn-log.h"

/* Fills in the parts of a view that releases from 1.0.0 to 1.7.0 logged in another form. The view of a newer job stays
 * as it is. The log is hash-chained, and is never rewritten. `records` may be NULL. */
void old_job_convert(JobView *view, const TxnRecords *records);
