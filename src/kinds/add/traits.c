/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/add/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_add = {
        .name = "add",
        .action = "org.dhetcd1.add-node",
        .nodes_max = JOB_NODES_MAX,
        .adds = true,
        .queues = true,
        .previews = true,
        .options = JOB_OPTIONS(ADDITION_OPTIONS, UNATTENDED_OPTIONS),
        ADDITION_STEP_TRAITS,
        .doing = "adding etcd node",
        .noun = "addition of etcd node",
        .job_did = "added to the etcd cluster",
        .already = ADDITION_ALREADY,
};
