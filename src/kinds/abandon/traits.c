/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_abandon = {
        .name = "abandon",
        .action = "org.dhetcd1.rescue",
        .nodes_max = 1,
        .names_any_host = true,
        .previews = true,
        .ignores_stuck = true,
        .doing = "abandoning the side of node",
        .noun = "abandonment of the side of node",
        .job_did = "abandoned",
        .confirm = "dhetcd will stop waiting for that host. If the host belongs to the other side of a split cluster, "
                   "etcd on that side will be stopped and its data moved aside, so writes that only it has are no "
                   "longer served.",
        .synopsis = "abandon NODE",
        .help = "Give up one side of a split cluster, or a lost host",
        .examples = { { "Stop that side, after showing the plan and asking", "dhetcd abandon 10.128.1.149" },
                      { "Without a question", "dhetcd abandon --yes 10.128.1.149" } },
};
