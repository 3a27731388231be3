/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/string-util.h"
#include "protocol/job-kind.h"

static const JobOption options[] = {
        JOB_FLAG("others-are-off", "Restore although most members do not answer, because they are off"),
        JOB_VALUE("leave-out", "ADDRESSES", "Restore without these members, whose etcd does not run"),
        JOB_FLAG("without-authentication", "Leave authentication off if it is off in the backup"),
        { "force", 'b' },
        { "job", 's' },
        { "from-snapshot", 's', .required = true },
        {},
};

static char *stuck_job_text(const char *job) {
        return format("job %s restored a backup instead; there is nothing left to recover", job);
}

const JobKind kind_restore = {
        .name = "restore",
        .action = "org.dhetcd1.restore",
        .leaves_out = true,
        .previews = true,
        .ignores_stuck = true,
        .takes_backup = true,
        .options = options,
        .doing = "restoring a backup, coordinated by node",
        .noun = "restore, coordinated by node",
        .job_did = "restored the etcd cluster",
        .stuck_job_text = stuck_job_text,
        .confirm = "This backup will replace the data of every member. Later writes will be lost, and you must restart "
                   "the Deephaven processes.",
        .synopsis = "restore BACKUP [JOB]",
        .help = "Restore the whole cluster from a job's backup or a file",
        .examples = { { "Restore the backup that a job made", "dhetcd restore 60a00d4f" },
                      { "Restore an exported backup", "dhetcd restore /srv/etcd.tar" } },
};
