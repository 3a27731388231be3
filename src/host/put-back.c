/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "put-back.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/lock-file.h"
#include "protocol/job-kind.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

static int put_back(const char *job, const char *step, char ***kept, Error **reterr) {
        _cleanup_free_ char *snapshot = format("%s/%s/" SNAPSHOTS_FOLDER "/%s", DHETCD_HOST_DIR, job, step);
        _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, snapshot);
        _cleanup_(host_lock_done) HostLock lock = {};
        int r;

        if (geteuid() != 0)
                return fail(reterr, -EPERM, "only root can put files back");
        if (!job_id_is_valid(job) || strchr(step, '/') || path_exists(made) <= 0)
                return fail(reterr, -ENOENT, "this host has no changes of step %s of job %s to undo", SHORT(step),
                            SHORT(job));

        r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        if (r > 0)
                return fail(reterr, -EBUSY, "job %s has locked this host", SHORT(lock.job),
                            advise("To list the jobs, run", "dhetcd list"));

        return snapshot_undo(snapshot, kept, reterr);
}

int put_back_main(const char *job, const char *step) {
        _cleanup_strv_ char **kept = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = put_back(job, step, &kept, &why);
        STRV_FOREACH (path, kept)
                printf("%s was changed since, and keeps that change.\n", SHORT(*path));
        if (r < 0) {
                fprintf(stderr, "dhetcd-host: %s\n", error_text(why, r));
                return EXIT_FAILURE;
        }

        printf("Files put back: %d.\n", r);
        return EXIT_SUCCESS;
}
