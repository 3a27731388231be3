/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_remove = {
        .name = "remove",
        .action = "org.dhetcd1.remove-node",
        .nodes_max = 1,
        .removes = true,
        .previews = true,
        .options = JOB_OPTIONS({ "force", 'b' }),
        .doing = "removing etcd node",
        .noun = "removal of etcd node",
        .job_did = "removed from the etcd cluster",
        .synopsis = "remove NODE",
        .help = "Remove a member, alive or dead, from the cluster",
        .examples = { { "Remove a member, after showing the plan and asking", "dhetcd remove 10.128.1.151" },
                      { "Remove a member by its etcd name, without asking", "dhetcd remove --yes etcd-3" } },
};
