/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "next-steps.h"

/* Completes an outcome with the facts that depend on the clock and on the installed Deephaven. */
void job_outcome_complete(JobOutcome *job, Pool **pool);
