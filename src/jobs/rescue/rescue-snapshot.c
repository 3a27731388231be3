/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The snapshots of etcd's data that jobs of this host saved (backup.c), and files that somebody names. */

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "rescue.h"

#define VERIFIED "snapshot" /* a note in the log: the SHA-256 of the one that rescue-probe verified */

void rescue_snapshot_done(RescueSnapshot *s) {
        free(s->job);
        free(s->path);
        *s = (RescueSnapshot){};
}

/* ---- finding ---- */

/* Reads what a job's log records of its snapshot. Returns 1, or 0 if the job no longer has one. */
static int read_job_snapshot(const char *job, RescueSnapshot *ret) {
        _cleanup_free_ char *dir = format("%s/%s", DHETCD_JOBS_DIR, job), *path = NULL;
        _cleanup_json_ json_t *records = NULL;
        json_t *record;
        size_t i;

        path = dir ? format("%s/etcd.snapshot", dir) : NULL;
        if (!path)
                return -ENOMEM;
        if (path_exists(path) <= 0 || txn_log_read(dir, &records, NULL, NULL) < 0)
                return 0;
        json_array_foreach (records, i, record) {
                const json_t *value = json_object_get(record, "value");
                const char *sha256 = json_get_string(value, "sha256");

                if (!streq(json_get_string(record, "key"), "backup") || !sha256 ||
                    strlen(sha256) != DIGEST_HEX_SIZE - 1)
                        continue;
                *ret = (RescueSnapshot){
                        .job = strdup(job),
                        .path = TAKE_PTR(path),
                        .bytes = (uint64_t) json_get_integer(value, "bytes", 0),
                        .usec = (uint64_t) json_get_integer(record, "time", 0),
                };
                memcpy(ret->sha256, sha256, DIGEST_HEX_SIZE);
                return ret->job ? 1 : -ENOMEM;
        }
        return 0;
}

/* Its snapshot in *newest, where it has one that is newer. */
static int compare_with(const char *job, RescueSnapshot *newest) {
        _cleanup_(rescue_snapshot_done) RescueSnapshot s = {};
        int r = read_job_snapshot(job, &s);

        if (r > 0 && (!newest->path || s.usec >= newest->usec)) {
                rescue_snapshot_done(newest);
                *newest = s;
                s = (RescueSnapshot){};
        }
        return r < 0 ? r : 0;
}

int rescue_snapshot_newest(const char *job, RescueSnapshot *ret, char **reterr) {
        _cleanup_(closedirp) DIR *d = job ? NULL : opendir(DHETCD_JOBS_DIR);
        struct dirent *e;
        int r = 0;

        if (job)
                r = compare_with(job, ret);
        else if (!d)
                return fail(reterr, -errno, "%s cannot be read: %s", DHETCD_JOBS_DIR, strerror(errno));
        while (r >= 0 && d && (e = readdir(d)))
                if (job_id_is_valid(e->d_name))
                        r = compare_with(e->d_name, ret);
        return r < 0 ? r : ret->path != NULL;
}

int rescue_snapshot_find(Work *w, RescueSnapshot *ret, char **reterr) {
        const char *asked = w->request->rescue.snapshot;
        int r;

        if (*asked == '/') {
                *ret = (RescueSnapshot){ .path = strdup(asked) };
                return ret->path ? 0 : -ENOMEM;
        }
        r = rescue_snapshot_newest(asked, ret, reterr);
        if (r == 0)
                return fail(reterr, -ENOENT,
                            "job %s of this host has no etcd.snapshot below %s/%s; see \"dhetcd list\"", asked,
                            DHETCD_JOBS_DIR, asked);
        return r < 0 ? r : 0;
}

/* ---- verifying ---- */

static int open_snapshot(const char *path, struct stat *st, char **reterr) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

        if (fd < 0 || fstat(fd, st) < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s. dhetcd sees no other /tmp than its own", path,
                            strerror(errno));
        if (!S_ISREG(st->st_mode) || st->st_size <= 0)
                return fail(reterr, -EINVAL, "%s is no snapshot of etcd", path);
        return TAKE_FD(fd);
}

/* The SHA-256 of all but the last 32 bytes, which must be it. The file may become shorter while it is read. */
static int digest_database(int fd, size_t size, char ret[static DIGEST_HEX_SIZE]) {
        char at_end[DIGEST_HEX_SIZE];
        uint8_t end[DIGEST_SIZE];
        ssize_t n;

        if (size <= DIGEST_SIZE)
                return -EBADMSG;
        n = digest_next(fd, size - DIGEST_SIZE, ret);
        if (n < 0)
                return (int) n;
        if (pread(fd, end, DIGEST_SIZE, n) != DIGEST_SIZE)
                return -EBADMSG;
        hex_encode(end, DIGEST_SIZE, at_end);
        return streq(ret, at_end) ? 0 : -EBADMSG;
}

int rescue_snapshot_verify(RescueSnapshot *s, char **reterr) {
        char found[DIGEST_HEX_SIZE];
        struct stat st;
        _cleanup_close_ int fd = open_snapshot(s->path, &st, reterr);
        int r;

        if (fd < 0)
                return fd;
        r = digest_database(fd, (size_t) st.st_size, found);
        if (r < 0 && r != -EBADMSG)
                return fail(reterr, r, "%s cannot be read: %s", s->path, strerror(-r));
        if (r < 0 || (*s->sha256 && !streq(found, s->sha256)))
                return fail(reterr, -EBADMSG,
                            "%s is damaged: its SHA-256 is not the one that %s; use another one (dhetcd list, then "
                            "--from-snapshot=JOB)",
                            s->path, r < 0 ? "etcd wrote at its end" : "the job's log has");
        memcpy(s->sha256, found, sizeof(found));
        s->bytes = (uint64_t) st.st_size;
        if (s->usec == 0)
                s->usec = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC;
        return 0;
}

/* ---- taking in ---- */

int rescue_snapshot_remember(Work *w, const RescueSnapshot *s, char **reterr) {
        return txn_remember(w->transaction, VERIFIED, json_string(s->sha256), reterr);
}

/* No more than it has now: somebody may go on writing to it. */
static int copy_snapshot(const char *from, const char *to, char **reterr) {
        struct stat st;
        _cleanup_close_ int fd = open_snapshot(from, &st, reterr);
        int r;

        if (fd < 0)
                return fd;
        r = copy_file_durable(fd, (size_t) st.st_size, to, 0600);
        return r < 0 ? fail(reterr, r, "%s cannot be copied to %s: %s", from, to, strerror(-r)) : 0;
}

int rescue_snapshot_take_in(Work *w, RescueSnapshot *s, char **reterr) {
        _cleanup_(rescue_snapshot_done) RescueSnapshot copy = {};
        int r;

        if (s->job)
                return 0;
        copy.path = format("%s/etcd.snapshot", w->dir);
        copy.job = strdup(w->job);
        if (!copy.path || !copy.job)
                return -ENOMEM;
        r = copy_snapshot(s->path, copy.path, reterr);
        if (r >= 0)
                r = rescue_snapshot_verify(&copy, reterr);
        if (r >= 0 && !streq(copy.sha256, json_string_value(txn_recall(w->transaction, VERIFIED))))
                r = fail(reterr, -EBADMSG, "%s is another snapshot than the one that was verified before", s->path);
        if (r < 0) {
                (void) (unlink_durable(copy.path) < 0);
                return r;
        }
        rescue_snapshot_done(s);
        *s = copy;
        copy = (RescueSnapshot){};
        return 0;
}
