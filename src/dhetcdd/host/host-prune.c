/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What old transactions left on this host goes when a host is released, and when the daemon begins. Nobody
 * waits for it: a failure is logged, and tried again the next time. What goes of this host's own jobs and backups says
 * job_queue_prunable(). */

#include "basic/config.h"
#include "basic/fs.h"
#include "disk/history/history.h"
#include "host-history.h"
#include "host-operation.h"
#include "protocol/method-files.h"
#include "txn/snapshot.h"

#define FORGOTTEN DHETCD_HOST_DIR "/forgotten" /* no job has this ID, so nobody lists it */

static bool in_use(const HostService *h, const char *job) {
        for (const HostOperation *i = h->operations; i; i = i->next)
                if (i->job && streq(i->job, job))
                        return true;
        return false;
}

static int find_old(char ***ret, Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(host_lock_done) HostLock lock = {};
        int r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r >= 0)
                r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        return host_history_old(DHETCD_HOST_DIR, lock.job, &(HistoryLimits){ config->keep_jobs, config->keep_days },
                                now_real(), ret, reterr);
}

/* A job is forgotten as a whole, by a rename: half of one could not be distinguished from one that can be rolled
 * back. */
static int forget_old(HostService *h, char *const *old, Error **reterr) {
        int r = remove_tree(FORGOTTEN); /* by who died then */

        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", FORGOTTEN, strerror(-r));
        STRV_FOREACH (job, old) {
                _cleanup_free_ char *dir = host_job_dir(*job);

                if (in_use(h, *job) || host_records_check(*job, NULL) < 0) /* "dhetcd list" reports the latter */
                        continue;
                r = rename_durable(dir, FORGOTTEN);
                if (r >= 0)
                        r = remove_tree(FORGOTTEN);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be removed: %s", dir, strerror(-r));
        }
        return 0;
}

/* What only the transaction's own calls needed: the package, which has keys, and copies of a call that was killed. */
static int forget_unfinished(const char *job, Error **reterr) {
        static const char *const folders[] = { PACKAGE_FOLDER, COPIES_FOLDER, WORK_FOLDER, CALLS_FOLDER };
        _cleanup_free_ char *dir = host_job_dir(job), *snapshots = format("%s/" SNAPSHOTS_FOLDER, dir);
        int r = remove_unfinished(dir);

        for (size_t i = 0; i < ELEMENTSOF(folders) && r >= 0; i++) {
                _cleanup_free_ char *path = format("%s/%s", dir, folders[i]);

                r = remove_tree(path);
        }
        if (r < 0)
                return fail(reterr, r, "%s cannot be cleaned up: %s", dir, strerror(-r));
        return snapshot_remove_unfinished(snapshots, reterr);
}

/* The package of a job that has left something unfinished is kept for the job that finishes it. */
static int keep_package(const char *job, Error **reterr) {
        _cleanup_free_ char *package = format("%s/%s/" PACKAGE_FOLDER "/" PACKAGE_NAME, DHETCD_HOST_DIR, job);
        _cleanup_(history_done) History h = {};
        int r = 0;

        if (history_load(HISTORY_PATH, &h, NULL) < 0 || h.n == 0)
                return 0;

        if (!h.last.unfinished)
                r = unlink_durable(UNFINISHED_PACKAGE);
        else if (streq(h.last.unfinished->job, job) && path_exists(package) > 0)
                r = rename_durable(package, UNFINISHED_PACKAGE);
        if (r < 0)
                return fail(reterr, r, UNFINISHED_PACKAGE " cannot be updated: %s", strerror(-r));
        return 0;
}

static int prune(HostService *h, const char *released, Error **reterr) {
        _cleanup_strv_ char **old = NULL;
        int r;

        if (released) {
                r = keep_package(released, reterr);
                if (r < 0)
                        return r;

                r = forget_unfinished(released, reterr);
                if (r < 0)
                        return r;
        }

        r = find_old(&old, reterr);
        if (r < 0)
                return r;

        return forget_old(h, old, reterr);
}

void host_prune(HostService *h, const char *released) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = prune(h, released, &why);
        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .error = r },
                          "The files of old jobs could not be removed from this host: %s", error_text(why, r));
}
