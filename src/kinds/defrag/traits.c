/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "protocol/job-kind.h"

const JobKind kind_defrag = {
        .name = "defrag",
        .action = "org.dhetcd1.defrag",
        .previews = true,
        .options = JOB_OPTIONS({ "compact", 'b' }, { "force", 'b' }),
        .doing = "defragmenting the members, from node",
        .noun = "defragmentation from node",
        .job_did = "defragmented the members",
        .confirm = "Members are stopped and defragmented as this plan shows.",
        .synopsis = "defrag",
        .help = "Shrink the members' databases, one member at a time",
};
