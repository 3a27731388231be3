/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/string-util.h"
#include "protocol/job-kind.h"

static const JobOption options[] = {
        JOB_FLAG("yes-i-lose-quorum", "Carry out the rescue; without this, only the plan is shown"),
        JOB_FLAG("compact", "Discard the history of all keys first"),
        JOB_FLAG("without-authentication", "Leave authentication off if it is off in the backup"),
        { "job", 's' },
        { "from-snapshot", 's' },
        {},
};

static char *stuck_job_text(const char *job) {
        return format("the quorum was lost, and job %s made this member a cluster of its own; there is nothing left to "
                      "recover",
                      job);
}

const JobKind kind_rescue = {
        .name = "rescue",
        .action = "org.dhetcd1.rescue",
        .leaves_out = true,
        .ignores_stuck = true,
        .any_backup_path = true,
        .local = true,
        .options = options,
        .doing = "rescuing etcd node",
        .noun = "rescue of etcd node",
        .job_did = "rescued: a cluster of one voting member",
        .stuck_job_text = stuck_job_text,
};
