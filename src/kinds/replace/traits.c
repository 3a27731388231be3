/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/add/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_replace = {
        .name = "replace",
        .action = "org.dhetcd1.replace-node",
        .nodes_max = 1,
        .adds = true,
        .removes = true,
        .previews = true,
        .options = JOB_OPTIONS(ADDITION_OPTIONS, REPLACEMENT_OPTIONS),
        ADDITION_STEP_TRAITS,
        .doing = "replacing a member with etcd node",
        .noun = "replacement of a member with etcd node",
        .job_did = "added to the etcd cluster in place of another member",
        .already = ADDITION_ALREADY,
        .synopsis = "replace OLD NEW",
        .help = "Replace a member, alive or dead, with a new node",
        .examples = { { "Replace a member with a new host", "dhetcd replace 10.128.1.151 10.128.1.152" },
                      { "After a member's host was reinstalled", "dhetcd replace 10.128.1.151 10.128.1.151" } },
};
