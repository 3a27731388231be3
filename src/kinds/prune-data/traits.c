/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_prune_data = {
        .name = "prune-data",
        .action = "org.dhetcd1.restore",
        .previews = true,
        .options = JOB_OPTIONS(JOB_VALUE("of-job", "JOB", "Delete only the data that this job has set aside")),
        .doing = "deleting old data, from node",
        .noun = "deletion of old data from node",
        .job_did = "deleted the data that was set aside",
        .confirm = "These directories are deleted for good.",
        .synopsis = "prune-data",
        .help = "List and delete the data that jobs have set aside",
        .examples = { { "List it", "dhetcd plan prune-data" },
                      { "Delete the data, after confirmation", "dhetcd prune-data" } },
};
