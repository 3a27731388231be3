/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-store.h"

#include <sys/stat.h>

#include "backup-file.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define PROVED "backup-proved"
#define DAMAGED "backup-damaged"
#define INDEX "backups" /* below the state directory: JOB is a link to the job's folder on the other file system */

static bool job_has_file(const char *jobs_dir, const char *job, const char *name, struct stat *ret) {
        _cleanup_free_ char *path = format("%s/%s/%s", jobs_dir, job, name);

        return path && lstat(path, ret) >= 0;
}

void backup_store_newest(const char *jobs_dir, bool proved, StoredBackup *ret) {
        _cleanup_(closedirp) DIR *d = opendir(jobs_dir);
        const struct dirent *e;

        *ret = (StoredBackup){};
        while (d && (e = readdir(d))) {
                struct stat st, mark;
                uint64_t usec;
                bool passed;

                if (!job_id_is_valid(e->d_name) || !job_has_file(jobs_dir, e->d_name, BACKUP_SNAPSHOT, &st))
                        continue;
                usec = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC + (uint64_t) st.st_mtim.tv_nsec / 1000;
                if (usec <= ret->usec || job_has_file(jobs_dir, e->d_name, DAMAGED, &mark))
                        continue;
                passed = job_has_file(jobs_dir, e->d_name, PROVED, &mark);
                if (proved && !passed)
                        continue;

                *ret = (StoredBackup){ .usec = usec, .proved = passed };
                memcpy(ret->job, e->d_name, JOB_ID_DIGITS);
        }
}

int backup_store_mark(const char *jobs_dir, const char *job, bool good) {
        _cleanup_free_ char *set = format("%s/%s/%s", jobs_dir, job, good ? PROVED : DAMAGED),
                            *clear = format("%s/%s/%s", jobs_dir, job, good ? DAMAGED : PROVED);
        int r;

        if (!set || !clear)
                return -ENOMEM;

        r = write_file_durable(set, "", 0, 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return r;
        return unlink_durable(clear);
}

/* ---- on another file system ---- */

/* A folder that cannot be removed, as in a directory that is no longer the configured one, stays in the index. */
static void remove_expired(const char *state_dir, const char *index) {
        _cleanup_(closedirp) DIR *d = opendir(index);
        const struct dirent *e;

        while (d && (e = readdir(d))) {
                _cleanup_free_ char *job = format("%s/jobs/%s", state_dir, e->d_name);
                char folder[PATH_MAX] = "";

                if (!job_id_is_valid(e->d_name) || !job || path_exists(job) != 0)
                        continue;
                if (readlinkat(dirfd(d), e->d_name, folder, sizeof(folder) - 1) > 0 && remove_tree(folder) >= 0)
                        (void) unlinkat(dirfd(d), e->d_name, 0);
        }
}

int backup_store_make_folder(const char *state_dir, const char *directory, const char *job, char **ret, char **reterr) {
        _cleanup_free_ char *index = format("%s/" INDEX, state_dir), *link = format("%s/" INDEX "/%s", state_dir, job),
                            *folder = format("%s/%s", directory, job);
        int r;

        if (!index || !link || !folder)
                return -ENOMEM;
        if (path_exists(directory) <= 0)
                return fail(reterr, -ENOENT, "%s, the Directory= of [backup] in dhetcd.conf, does not exist",
                            directory);

        remove_expired(state_dir, index);
        r = mkdir_durable(index, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", index, strerror(-r));
        if (symlink(folder, link) < 0 && errno != EEXIST)
                return fail(reterr, -errno, "%s cannot be created: %s", link, strerror(errno));
        r = fsync_parent(link);
        if (r < 0)
                return fail(reterr, r, "%s cannot be synced: %s", index, strerror(-r));

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));
        r = root_owned_check(folder, reterr);
        if (r < 0) {
                (void) rmdir(folder);
                return fail_prefix(reterr, r, "the Directory= of [backup] must be writable only by root");
        }

        *ret = TAKE_PTR(folder);
        return 0;
}
