/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The account of a job is what every reader shows beside the job's result: the step that failed, the evidence, the
 * pauses of writes, what stays behind, and the next commands. */

#include "protocol/job-view.h"

/* Completes a view with its problem, next commands, headline and account. Restricted evidence is left out
 * unless `with_restricted` is set. */
void job_view_add_account(JobView *view, bool with_restricted);

/* Returns the cause alone if the job went wrong, and otherwise NULL. The result lies in the pool or in the record. */
const char *job_find_cause(const JobRecord *record, Pool **pool);
