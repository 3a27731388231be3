/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_restore = {
        .name = "restore",
        .action = "org.dhetcd1.restore",
        .leaves_out = true,
        .previews = true,
        .options = JOB_OPTIONS({ "from-snapshot", 's', .required = true }, { "job", 's' }, { "others-are-off", 'b' }),
        .doing = "restoring a backup from node",
        .noun = "restore from node",
        .job_did = "restored the etcd cluster",
};
