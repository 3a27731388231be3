/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

static const JobOption options[] = {
        JOB_FLAG("first-phase", "Stop once all members and clients trust the new certificates"),
        JOB_FLAG("start-over", "Give up the first phase of an earlier renewal"),
        JOB_FLAG("continue", "Continue after the first phase, once all clients have the new files"),
        JOB_FLAG("drop-names", "Accept new certificates that lack names or uses of the old ones"),
        JOB_FLAG("partial", "Renew expired certificates although members are off or damaged"),
        { "force", 'b' },
        {},
};

const JobKind kind_renew = {
        .name = "renew",
        .action = "org.dhetcd1.renew",
        .previews = true,
        .options = options,
        .doing = "renewing the certificates, coordinated by node",
        .noun = "renewal of the certificates, coordinated by node",
        .job_did = "renewed the certificates",
        .confirm = "The renewal will run the steps that are shown above.",
        .synopsis = "renew",
        .help = "Renew the certificates of all members",
        .examples = { { "Show the restarts that it needs", "dhetcd plan renew" },
                      { "Renew them, after showing the plan and asking", "dhetcd renew" } },
};
