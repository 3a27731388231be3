/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-store.h"

#include <assert.h>
#include <fcntl.h>
#include <libgen.h>
#include <sys/stat.h>
#include <time.h>

#include "backup-file.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/json-util.h"
#include "basic/untrusted-path.h"
#include "disk/own-address.h"
#include "protocol/job-kind.h"
#include "protocol/job-record.h"

#define DESCRIPTION "description.json"
#define DAMAGED "damaged" /* an empty file, which a full disk usually still accepts */
#define PARTIAL ".partial-"
#define PARTIAL_SECONDS 3600 /* a younger partial folder may be in use, also by a host that shares the directory */
#define AHEAD_MAX (24 * 3600 * USEC_PER_SEC)
#define NAMES_MAX 100000U

/* dhetcd 1.1 marks the result of a verification in the job's folder. */
#define OLD_PROVED "backup-proved"
#define OLD_DAMAGED "backup-damaged"

char *backup_path_beside(const char *snapshot, const char *name) {
        const char *slash = strrchr(snapshot, '/');

        assert(slash);
        return format("%.*s/%s", (int) (slash - snapshot), snapshot, name);
}

static char *path_in_home(const BackupStore *s, const char *prefix, const char *job) {
        if (s->directory)
                return format("%s/%s%s", s->directory, prefix, job);
        return format("%s/backups/%s%s", s->state_dir, prefix, job);
}

/* Returns NULL for a directory that cannot be read. */
static char **names_in(const char *path) {
        _cleanup_close_ int fd = path ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -EBADF;
        char **names;

        if (fd < 0 || list_directory(fd, NAMES_MAX, &names) < 0)
                return NULL;
        return names;
}

/* ---- reading ---- */

static bool job_has_file(const BackupStore *s, const char *job, const char *name) {
        _cleanup_free_ char *path = format("%s/jobs/%s/%s", s->state_dir, job, name);

        return path_exists(path) > 0;
}

static const char *reason_of_kind(const char *kind) {
        if (!kind)
                return BACKUP_UNKNOWN;
        if (streq(kind, "restore"))
                return BACKUP_REPLACED;
        return streq(kind, "backup") ? BACKUP_MANUAL : BACKUP_JOB;
}

/* The backups of dhetcd 1.1 and earlier have no description. */
static BackupDescription describe_by_job(const BackupStore *s, const char *job, Pool **pool) {
        _cleanup_free_ char *path = format("%s/jobs/%s/job.json", s->state_dir, job);
        _cleanup_(job_order_done) JobOrder order = {};
        bool damaged = job_has_file(s, job, OLD_DAMAGED);

        (void) (job_order_load(path, &order, NULL) < 0);
        return (BackupDescription){
                .job = pool_strdup(pool, job),
                .kind = pool_strdup(pool, order.kind),
                .reason = reason_of_kind(order.kind),
                .keys = -1,
                .verified = !damaged && job_has_file(s, job, OLD_PROVED),
                .damaged = damaged,
        };
}

static int read_description(const char *snapshot, Pool **pool, BackupDescription *ret) {
        _cleanup_free_ char *path = backup_path_beside(snapshot, DESCRIPTION);
        json_t *json;
        int r;

        r = json_file_read(path, &json, NULL);
        if (r < 0)
                return r;

        pool_take_json(pool, json);
        return record_read(backup_description_type(), json, pool, ret, NULL);
}

static bool has_file_beside(const char *snapshot, const char *name) {
        _cleanup_free_ char *path = backup_path_beside(snapshot, name);

        return path_exists(path) > 0;
}

/* Only the backups of dhetcd 1.1 and earlier have no description, and none of those is in this directory. */
static bool needs_description(const BackupStore *s, const char *snapshot) {
        _cleanup_free_ char *backups = format("%s/backups", s->state_dir);

        return path_is_below(snapshot, backups);
}

/* A backup is "ready" only if its configuration was there when it was verified. */
static bool is_damaged(const StoredBackup *b, const struct stat *st) {
        if (!st || b->about.damaged || b->about.bytes != (uint64_t) st->st_size)
                return true;
        return (b->about.ready && !b->has_configuration) || has_file_beside(b->path, DAMAGED);
}

/* `st` describes the snapshot, and is NULL if that is missing. */
static void read_backup(const BackupStore *s, const char *job, const char *snapshot, const struct stat *st, Pool **pool,
                        StoredBackup *ret) {
        uint64_t now = now_real();
        int r;

        *ret = (StoredBackup){ .path = pool_strdup(pool, snapshot) };
        if (st)
                ret->mtime_usec = (uint64_t) st->st_mtim.tv_sec * USEC_PER_SEC + (uint64_t) st->st_mtim.tv_nsec / 1000;

        r = read_description(snapshot, pool, &ret->about);
        if (r < 0 || !streq(ret->about.job, job)) {
                ret->about = describe_by_job(s, job, pool);
                ret->about.damaged |= r != -ENOENT || needs_description(s, snapshot);
                ret->about.usec = ret->mtime_usec;
                ret->about.bytes = st ? (uint64_t) st->st_size : 0;
        }

        if (!st)
                ret->mtime_usec = ret->about.usec;
        ret->age_usec = now > ret->mtime_usec ? now - ret->mtime_usec : ret->mtime_usec - now;
        ret->has_configuration = has_file_beside(snapshot, BACKUP_CONFIGURATION);
        ret->was_verified = ret->about.verified || ret->about.ready;
        if (is_damaged(ret, st)) {
                ret->about.damaged = true;
                ret->about.verified = false;
        }
}

static int find_at(const BackupStore *s, const char *job, const char *snapshot, bool outside, Pool **pool,
                   StoredBackup *ret) {
        _cleanup_free_ char *folder = xstrdup(snapshot);
        struct stat st;
        bool has_data = lstat(snapshot, &st) >= 0 && S_ISREG(st.st_mode);

        /* The other files are written after the snapshot, so they show that it has existed. */
        if (!has_data && !has_file_beside(snapshot, DESCRIPTION) && !has_file_beside(snapshot, BACKUP_CONFIGURATION))
                return -ENOENT;
        if (outside && root_owned_check(dirname(folder), NULL) < 0)
                return -ENOENT;

        read_backup(s, job, snapshot, has_data ? &st : NULL, pool, ret);
        return 0;
}

int backup_store_find(const BackupStore *s, const char *job, Pool **pool, StoredBackup *ret) {
        char path[PATH_MAX], target[PATH_MAX] = "";
        int r;

        if (!job_id_is_valid(job))
                return -ENOENT;

        if (s->directory) {
                (void) snprintf(path, sizeof(path), "%s/%s/" BACKUP_SNAPSHOT, s->directory, job);
                r = find_at(s, job, path, /* outside= */ true, pool, ret);
                if (r != -ENOENT)
                        return r;
        }

        /* A job's link may lead to a directory that is no longer the configured one. */
        (void) snprintf(path, sizeof(path), "%s/jobs/%s/" BACKUP_SNAPSHOT, s->state_dir, job);
        if (readlink(path, target, sizeof(target) - 1) > 0 && *target == '/')
                r = find_at(s, job, target, /* outside= */ true, pool, ret);
        else
                r = find_at(s, job, path, /* outside= */ false, pool, ret);
        if (r != -ENOENT)
                return r;

        (void) snprintf(path, sizeof(path), "%s/backups/%s", s->state_dir, job);
        if (readlink(path, target, sizeof(target)) > 0)
                return -ENOENT;
        (void) snprintf(path, sizeof(path), "%s/backups/%s/" BACKUP_SNAPSHOT, s->state_dir, job);
        return find_at(s, job, path, /* outside= */ false, pool, ret);
}

static int compare_by_moment(const void *first, const void *second) {
        const StoredBackup *a = first, *b = second;

        if (a->about.usec == b->about.usec)
                return strcmp(a->about.job, b->about.job);
        return a->about.usec < b->about.usec ? -1 : 1;
}

const char *backup_store_cluster_id(Pool **pool) {
        const char *real = pool_take(pool, realpath(DH_ETCD_LATEST, NULL));

        return real ? strrchr(real, '/') + 1 : NULL;
}

/* Installations may share a directory. Neither their backups nor a wrong date may hide that the nights have stopped. */
static void mark_strays(StoredBackups *all) {
        const char *own = backup_store_cluster_id(&all->pool);

        FOREACH_ITEM (b, all, items)
                b->stray = b->about.usec > now_real() + AHEAD_MAX ||
                           (own && b->about.cluster_id && !streq(own, b->about.cluster_id));
}

void backup_store_list(const BackupStore *s, StoredBackups *ret) {
        _cleanup_free_ char *jobs = format("%s/jobs", s->state_dir), *backups = format("%s/backups", s->state_dir);
        const char *const places[] = { jobs, backups, s->directory };
        _cleanup_json_ json_t *ids = json_object();
        const char *id;
        json_t *unused;

        *ret = (StoredBackups){};
        for (size_t i = 0; i < ELEMENTSOF(places); i++) {
                _cleanup_strv_ char **names = names_in(places[i]);

                STRV_FOREACH (name, names)
                        if (job_id_is_valid(*name))
                                json_object_set_new(ids, *name, json_true());
        }

        ret->items = pool_calloc(&ret->pool, json_object_size(ids), sizeof(StoredBackup));

        json_object_foreach (ids, id, unused)
                if (backup_store_find(s, id, &ret->pool, ret->items + ret->n_items) >= 0)
                        ret->n_items++;
        qsort(ret->items, ret->n_items, sizeof(StoredBackup), compare_by_moment);
        mark_strays(ret);
}

bool backup_store_is_last_verified(const BackupStore *s, const char *job) {
        _cleanup_(stored_backups_done) StoredBackups all = {};
        _cleanup_(pool_freep) Pool *pool = NULL;
        const StoredBackup *last;
        StoredBackup b;

        if (backup_store_find(s, job, &pool, &b) < 0 || !b.was_verified || streq(b.about.reason, BACKUP_REPLACED))
                return false;
        backup_store_list(s, &all);
        last = stored_backups_newest(&all, backup_is_verified);
        if (last && b.about.damaged)
                return last->about.usec < b.about.usec;
        return !last || streq(last->about.job, job);
}

/* ---- writing ---- */

int backup_store_describe(const char *snapshot, const BackupDescription *d, Error **reterr) {
        _cleanup_free_ char *path = backup_path_beside(snapshot, DESCRIPTION);

        return backup_description_save(path, d, reterr);
}

int backup_store_mark_damaged(const char *snapshot, bool damaged, Error **reterr) {
        _cleanup_free_ char *path = backup_path_beside(snapshot, DAMAGED);
        int r;

        if (path_exists(path) == damaged)
                return 0;

        r = damaged ? write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1) : unlink_durable(path);
        if (r < 0)
                return fail(reterr, r, "%s cannot be %s: %s", path, damaged ? "created" : "removed", strerror(-r));
        return 0;
}

int backup_store_mark_held(const char *snapshot, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        BackupDescription d;

        if (read_description(snapshot, &pool, &d) < 0)
                return 0; /* A backup without a description never expires. */

        d.held = true;
        return backup_store_describe(snapshot, &d, reterr);
}

static int make_private_folder(const BackupStore *s, const char *folder, Error **reterr) {
        int r;

        if (s->directory && path_exists(s->directory) <= 0)
                return fail(reterr, -ENOENT, "%s, the Directory= of [backup] in dhetcd.conf, does not exist",
                            s->directory);

        r = mkdir_durable(folder, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));
        if (!s->directory)
                return 0;

        r = root_owned_check(folder, reterr);
        if (r < 0) {
                (void) rmdir(folder);
                return fail_prefix(reterr, r, "the Directory= of [backup] must be writable only by root");
        }
        return 0;
}

int backup_store_make_folder(const BackupStore *s, const char *job, char **ret, Error **reterr) {
        _cleanup_free_ char *index = format("%s/backups", s->state_dir),
                            *link = format("%s/backups/%s", s->state_dir, job), *folder = path_in_home(s, "", job);
        int r;

        assert(s->directory);

        r = mkdir_durable(index, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", index, strerror(-r));
        if (symlink(folder, link) < 0 && errno != EEXIST)
                return fail(reterr, -errno, "%s cannot be created: %s", link, strerror(errno));
        r = fsync_parent(link);
        if (r < 0)
                return fail(reterr, r, "%s cannot be synced: %s", index, strerror(-r));

        r = make_private_folder(s, folder, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(folder);
        return 0;
}

char *backup_store_partial(const BackupStore *s, const char *job) {
        assert(job_id_is_valid(job));
        return path_in_home(s, PARTIAL, job);
}

void backup_store_discard(const BackupStore *s, const char *job) {
        _cleanup_free_ char *partial = backup_store_partial(s, job);

        (void) (remove_tree(partial) < 0);
}

int backup_store_begin(const BackupStore *s, const char *job, char **ret, Error **reterr) {
        _cleanup_free_ char *partial = backup_store_partial(s, job);
        int r;

        backup_store_discard(s, job);
        r = make_private_folder(s, partial, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(partial);
        return 0;
}

int backup_store_commit(const BackupStore *s, const char *job, Error **reterr) {
        _cleanup_free_ char *partial = backup_store_partial(s, job), *folder = path_in_home(s, "", job);
        int r;

        r = rename_durable(partial, folder);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r));
        return 0;
}

/* ---- removing ---- */

/* The folder is renamed first, so that half of a backup is never listed. */
int backup_store_remove(const StoredBackup *b, Error **reterr) {
        _cleanup_free_ char *path = xstrdup(b->path), *name = format(PARTIAL "%s", b->about.job), *partial = NULL;
        const char *folder;
        int r;

        folder = dirname(path);
        partial = backup_path_beside(folder, name);

        r = rename_durable(folder, partial);
        if (r < 0 && r != -ENOENT)
                return fail(reterr, r, "%s cannot be removed: %s", folder, strerror(-r));
        r = remove_tree(partial);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", partial, strerror(-r));
        return 0;
}

static void remove_partial_folders(const char *dir) {
        _cleanup_strv_ char **names = names_in(dir);

        (void) (remove_unfinished(dir) < 0);
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", dir, *name);
                struct stat st;

                if (strncmp(*name, PARTIAL, strlen(PARTIAL)) == 0 && job_id_is_valid(*name + strlen(PARTIAL)) &&
                    lstat(path, &st) >= 0 && llabs((long long) (time(NULL) - st.st_mtime)) > PARTIAL_SECONDS)
                        (void) (remove_tree(path) < 0);
        }
}

/* A folder that cannot be removed, as in a directory that is no longer the configured one, keeps its link. */
static void remove_expired(const BackupStore *s, const char *index) {
        _cleanup_strv_ char **names = names_in(index);

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *job = format("%s/jobs/%s", s->state_dir, *name),
                                    *link = format("%s/%s", index, *name);
                char folder[PATH_MAX] = "";

                if (!job_id_is_valid(*name) || readlink(link, folder, sizeof(folder) - 1) <= 0)
                        continue;
                if (path_exists(job) == 0 && !backup_store_is_last_verified(s, *name) && remove_tree(folder) >= 0)
                        (void) unlink(link);
        }
}

static void remove_further_backups(const BackupStore *s) {
        _cleanup_(stored_backups_done) StoredBackups all = {};
        char address[256];

        backup_store_list(s, &all);

        FOREACH_ITEM (b, &all, items) {
                if (!job_id_is_valid(b->about.of_job) || job_has_file(s, b->about.of_job, "."))
                        continue;
                if (streq(b->about.made_by, host_own_address(address)) && !b->stray &&
                    !backup_store_is_last_verified(s, b->about.job))
                        (void) (backup_store_remove(b, NULL) < 0);
        }
}

void backup_store_sweep(const BackupStore *s) {
        _cleanup_free_ char *backups = format("%s/backups", s->state_dir);

        remove_partial_folders(backups);
        remove_further_backups(s);
        if (!s->directory)
                return;
        remove_partial_folders(s->directory);
        remove_expired(s, backups);
}
