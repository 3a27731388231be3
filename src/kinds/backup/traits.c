/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/backup-catalog.h"
#include "protocol/job-kind.h"

const JobKind kind_backup = {
        .name = "backup",
        .action = "org.dhetcd1.backup",
        .queues = true,
        .ignores_stuck = true,
        .is_backup = true,
        .options = JOB_OPTIONS({ "reason", 's', { BACKUP_NIGHTLY, BACKUP_EXPORT } }),
        .doing = "saving a backup of etcd's data on",
        .noun = "backup on",
        .job_did = "saved a backup of etcd's data",
};
