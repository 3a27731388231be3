/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_rescue = {
        .name = "rescue",
        .action = "org.dhetcd1.rescue",
        .leaves_out = true,
        .options = JOB_OPTIONS({ "yes-i-lose-quorum", 'b' }, { "job", 's' }, { "from-snapshot", 's' }),
        .doing = "rescuing etcd node",
        .noun = "rescue of etcd node",
        .job_did = "rescued: a cluster of one voting member",
};
