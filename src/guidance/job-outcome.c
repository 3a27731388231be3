/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-outcome.h"

#include "deephaven/downgrade.h"
#include "job-command.h"

void job_outcome_complete(JobOutcome *job, Pool **pool) {
        const JobOptions *options = &job->order->options;

        if (downgrade_check_version("", options->announced_version, NULL) < 0)
                job->installer_outdated = true;

        job->retry_time = pool_take(pool, same_time_next_week(options));
}
