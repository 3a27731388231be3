/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_verify_backup = {
        .name = "verify-backup",
        .action = "org.dhetcd1.backup",
        .queues = true,
        .ignores_stuck = true,
        .routine = true,
        .options = JOB_OPTIONS({ "from-snapshot", 's' }),
        .doing = "verifying a backup on",
        .noun = "verification of a backup on",
        .job_did = "verified a backup",
};
