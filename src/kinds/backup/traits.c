/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_backup = {
        .name = "backup",
        .action = "org.dhetcd1.backup",
        .queues = true,
        .ignores_stuck = true,
        .is_backup = true,
        .doing = "saving a backup of etcd's data on",
        .noun = "backup on",
        .job_did = "saved a backup of etcd's data",
};
