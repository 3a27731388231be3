/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

static const JobOption options[] = {
        JOB_FLAG("compact", "Discard the history of all keys first"),
        { "force", 'b' },
        {},
};

const JobKind kind_defrag = {
        .name = "defrag",
        .action = "org.dhetcd1.defrag",
        .previews = true,
        .options = options,
        .doing = "defragmenting the members, coordinated by node",
        .noun = "defragmentation, coordinated by node",
        .job_did = "defragmented the members",
        .confirm = "Each member that needs defragmenting will be stopped and started again, one at a time.",
        .synopsis = "defrag",
        .help = "Shrink the members' databases, one member at a time",
        .examples = { { "Show what each member would gain", "dhetcd plan defrag" },
                      { "Also discard the key history, without asking", "dhetcd defrag --compact --yes" } },
};
