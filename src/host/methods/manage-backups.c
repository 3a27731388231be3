/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ManageBackups: receives, checks and deletes backups. It needs no lock, since it changes only the store of backups. */

#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "basic/config.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/retention.h"
#include "host/method.h"
#include "protocol/method-files.h"
#include "systemd/transient-unit.h"

#define MIB ((uint64_t) 1 << 20)
#define WAL_RESERVE (7 * 64 * MIB) /* all the WAL files that etcd keeps */
#define MARGIN (64 * MIB)
#define RESULT_SIZE_MAX MIB

static bool is_on_device(const char *path, dev_t device) {
        struct stat st;

        return path && (stat(path, &st) < 0 || st.st_dev == device);
}

static bool may_hold_data(const char *dir) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        struct stat st;

        if (stat(dir, &st) < 0 || config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                return true;
        return is_on_device(config->data_dir, st.st_dev) || is_on_device(config->wal_dir, st.st_dev);
}

/* Beside its WAL, etcd needs room for a second database when it is defragmented or receives the leader's. */
static int check_room_for_copy(const char *dir, uint64_t bytes, Error **reterr) {
        uint64_t reserve = may_hold_data(dir) ? WAL_RESERVE + bytes + MARGIN : MARGIN, available;
        struct statvfs fs;

        if (statvfs(dir, &fs) < 0)
                return fail(reterr, -errno, "%s cannot be examined: %s", dir, strerror(errno));

        available = (uint64_t) fs.f_bavail * fs.f_frsize;
        if (available < bytes || available - bytes < reserve)
                return fail(reterr, -ENOSPC,
                            "%s has %" PRIu64 " MiB free; the copy takes %" PRIu64 " MiB, and %" PRIu64
                            " MiB must stay free%s",
                            dir, available / MIB, bytes / MIB, reserve / MIB, reserve > MARGIN ? " for etcd" : "");
        return 0;
}

/* dhetcdd can write only below its state directory, so every copy arrives there. */
static int expect_copy(const BackupStore *s, const StoredBackup *b, Error **reterr) {
        _cleanup_free_ char *folder = NULL;
        int r;

        backup_store_sweep(s);
        r = check_room_for_copy(DHETCD_STATE_DIR, b->about.bytes, reterr);
        if (r < 0)
                return r;

        if (s->directory) {
                r = check_room_for_copy(s->directory, b->about.bytes, reterr);
                if (r < 0)
                        return r;
        }
        return backup_store_begin(BACKUP_STORE_IN_STATE, b->about.job, &folder, reterr);
}

static int settle_file(const char *arrival, const char *folder, const char *name, Error **reterr) {
        _cleanup_free_ char *from = format("%s/%s", arrival, name), *to = format("%s/%s", folder, name);
        _cleanup_close_ int fd = -EBADF;
        struct stat st;
        int r;

        fd = open(from, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(reterr, -errno, "the copy's %s has not arrived: %s", name, strerror(errno));

        if (streq(from, to))
                r = fsync_path(to);
        else
                r = copy_file_durable(fd, (size_t) st.st_size, to, 0600);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", to, strerror(-r));
        return 0;
}

static int complete_copy(const char *arrival, const char *folder, const StoredBackup *b, Error **reterr) {
        _cleanup_free_ char *snapshot = format("%s/" BACKUP_SNAPSHOT, folder);
        _cleanup_(backup_freep) Backup *copy = NULL;
        uint64_t usec = now_real() - b->age_usec;
        const struct timespec stored = { (time_t) (usec / USEC_PER_SEC), (long) (usec % USEC_PER_SEC * 1000) };
        int r;

        r = settle_file(arrival, folder, BACKUP_SNAPSHOT, reterr);
        if (r < 0)
                return r;

        if (b->has_configuration) {
                r = settle_file(arrival, folder, BACKUP_CONFIGURATION, reterr);
                if (r < 0)
                        return r;
        }

        r = backup_open(snapshot, &copy, reterr);
        if (r < 0)
                return r;

        if (copy->bytes != b->about.bytes)
                return fail(reterr, -EBADMSG, "the copy is incomplete");
        r = backup_check(copy, b->about.sha256 ?: "", reterr);
        if (r < 0)
                return r;

        /* The age of the file tells which backup is last night's, so an old backup must stay old. */
        (void) futimens(copy->fd, (struct timespec[]){ { .tv_nsec = UTIME_OMIT }, stored });
        return backup_store_describe(snapshot, &b->about, reterr);
}

/* Replaces the files of a damaged copy one by one. The copy counts as damaged until all of them have been checked. */
static int replace_copy(const Call *c, const char *arrival, const StoredBackup *present, const StoredBackup *b,
                        Error **reterr) {
        _cleanup_free_ char *path = xstrdup(present->path);
        int r;

        /* A transfer that has gone wrong must not overwrite what is left of the copy. */
        r = complete_copy(arrival, arrival, b, reterr);
        if (r < 0)
                return r;

        r = complete_copy(arrival, dirname(path), b, reterr);
        if (r < 0)
                return r;

        r = backup_store_mark_damaged(present->path, false, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_NOTICE, "Replaced the damaged copy of backup %s", c->job);
        return 0;
}

static int keep_copy(const Call *c, const BackupStore *s, const StoredBackup *b, Error **reterr) {
        _cleanup_free_ char *arrival = backup_store_partial(BACKUP_STORE_IN_STATE, c->job), *elsewhere = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup present;
        int r;

        if (backup_store_find(s, c->job, &pool, &present) >= 0) {
                if (!backup_is_copy_of(b, &present))
                        return fail(reterr, -EEXIST, "another backup has the ID %s", c->job);
                if (backup_can_replace(b, &present))
                        return replace_copy(c, arrival, &present, b, reterr);
                return 0; /* The call is a repeated one, or the hosts share their Directory=. */
        }

        if (s->directory) {
                r = backup_store_begin(s, c->job, &elsewhere, reterr);
                if (r < 0)
                        return r;
        }

        CALL_FAILPOINT(c, "received");
        r = complete_copy(arrival, elsewhere ?: arrival, b, reterr);
        if (r < 0)
                return r;

        CALL_FAILPOINT(c, "checked");
        r = backup_store_commit(s, c->job, reterr);
        if (r < 0)
                return r;

        CALL_FAILPOINT(c, "kept");
        call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "Received a copy of backup %s", c->job);
        return 0;
}

static int read_from_disk(const StoredBackup *stored, Error **reterr) {
        _cleanup_(backup_freep) Backup *b = NULL;
        int r;

        r = backup_open(stored->path, &b, reterr);
        if (r < 0)
                return r;

        /* Cached pages would hide damage on the disk. Afterwards, they would displace the pages of etcd. */
        (void) posix_fadvise(b->fd, 0, 0, POSIX_FADV_DONTNEED);
        r = backup_check(b, stored->about.sha256, reterr);
        (void) posix_fadvise(b->fd, 0, 0, POSIX_FADV_DONTNEED);
        return r;
}

/* Records whether the backup matches its checksums. Fails if that remains unknown, or cannot be recorded. */
static int check_stored(const Call *c, const StoredBackup *b, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = read_from_disk(b, &why);
        if (r >= 0)
                return backup_store_mark_damaged(b->path, false, reterr);
        if (path_exists(b->path) == 0)
                return 0;
        if (r != -EBADMSG && r != -EIO && r != -EUCLEAN)
                return fail_with(reterr, r, why);

        call_event(c, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, "Backup %s has failed its check: %s", c->job,
                   error_text(why, r));

        r = backup_store_mark_damaged(b->path, true, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "backup %s is damaged, but that could not be recorded", c->job);
        return 0;
}

static int check_or_remove(const Call *c, const BackupStore *s, bool check, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        StoredBackup b;
        int r;

        if (backup_store_find(s, c->job, &pool, &b) < 0)
                return 0;
        if (check)
                return check_stored(c, &b, reterr);

        r = backup_store_remove(&b, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_NOTICE, "Deleted the copy of backup %s", c->job);
        return 0;
}

static int prune_backups(const Call *c, const Config *config, Error **reterr) {
        const Retention keep = {
                .days = config->keep_backups,
                .weeks = config->backup_keep_weeks,
                .cluster_id = c->request.manage_backups.backup->about.cluster_id,
                .tonight = c->job,
                .held = c->request.manage_backups.held,
        };
        int r;

        r = retention_apply(BACKUP_STORE(config), &keep, reterr);
        if (r < 0)
                return r;

        if (r > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "Removed %d expired nightly backup%s", r,
                           r == 1 ? "" : "s");
        return 0;
}

/* Repeats the call in a unit that may write the directory. */
static int run_with_directory(const Call *c, const char *directory, json_t **ret, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        _cleanup_free_ char *unit = format("dhetcd-host-%s-backups-%d.service", c->job, (int) getpid()),
                            *optional = format("-%s", directory), *request = NULL, *output = NULL;
        _cleanup_json_ json_t *result = NULL;
        int r;

        host_call_add(c->json, &(HostCall){ .host = c->address });

        request = json_dumps(c->json, JSON_COMPACT);

        const TransientUnit u = {
                .name = unit,
                .description = "Keeping, checking or deleting backups",
                .argv = (const char *const[]){ program, c->method, NULL },
                .start_timeout = call_timeout(c),
                .binds_to = "dhetcdd.service",
                .writable = (char *[]){ (char *) DHETCD_STATE_DIR, optional, NULL },
        };

        r = transient_unit_capture(c->bus, u, request, call_timeout(c), RESULT_SIZE_MAX, &output, reterr);
        if (r < 0)
                return r;

        result = json_loads(output, JSON_REJECT_DUPLICATES, NULL);
        return method_answer(result, ret, reterr);
}

int manage_backups_run(const Call *c, json_t **ret, Error **reterr) {
        const ManageBackupsRequest *request = &c->request.manage_backups;
        _cleanup_(config_freep) Config *config = NULL;
        bool in_unit = c->request.call.host, check = streq(request->action, "check");
        int r;

        if (!streq(request->backup->about.job, c->job) ||
            (!check && !streq(request->backup->about.reason, BACKUP_NIGHTLY)))
                return fail(reterr, -EINVAL, "the backup is not the job's nightly backup");

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;

        if (config->backup_directory && !in_unit)
                return run_with_directory(c, config->backup_directory, ret, reterr);

        if (check || streq(request->action, "remove"))
                return check_or_remove(c, BACKUP_STORE(config), check, reterr);
        if (streq(request->action, "expect"))
                return expect_copy(BACKUP_STORE(config), request->backup, reterr);
        if (streq(request->action, "keep"))
                r = keep_copy(c, BACKUP_STORE(config), request->backup, reterr);
        else if (streq(request->action, "prune"))
                r = prune_backups(c, config, reterr);
        else
                return fail(reterr, -EINVAL, "unknown action '%s'", SHORT(request->action));

        backup_store_discard(BACKUP_STORE_IN_STATE, c->job);
        backup_store_discard(BACKUP_STORE(config), c->job);
        return r;
}
