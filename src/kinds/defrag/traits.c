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
        .doing = "defragmenting the members, from node",
        .noun = "defragmentation from node",
        .job_did = "defragmented the members",
        .confirm = "Members are stopped and defragmented as this plan shows.",
        .synopsis = "defrag",
        .help = "Shrink the members' databases, one member at a time",
        .examples = { { "Show what each member would gain", "dhetcd plan defrag" },
                      { "Also discard the key history, without asking", "dhetcd defrag --compact --yes" } },
};
