/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds/add/traits.h"
#include "kinds/install/traits.h"
#include "protocol/job-kind.h"

const JobKind kind_rehearse = {
        .name = "rehearse",
        .action = "org.dhetcd1.add-node",
        .nodes_max = JOB_NODES_MAX,
        .adds = true,
        .rehearses = true,
        .queues = true,
        .options = JOB_OPTIONS(ADDITION_OPTIONS, INSTALLER_OPTIONS(/* is_required= */ false)),
        .first_change_step = "lock",
        .doing = "rehearsing the addition of etcd node",
        .noun = "rehearsal of the addition of etcd node",
        .job_did = "rehearsed",
        .already = ADDITION_ALREADY,
        .synopsis = "rehearse NODE...",
        .help = "Test an addition without changing the cluster",
        .examples = { { "Test the addition of two nodes", "dhetcd rehearse 10.128.1.150 10.128.1.151" },
                      { "Test a host that was a member before", "dhetcd rehearse --move-data-aside dh2" } },
};
