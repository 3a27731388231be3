/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A snapshot of etcd's data, streamed from a healthy voter that is no leader where there is one. It is kept: the last
 * resort where a quorum is lost. */

#include <inttypes.h>

#include "backup.h"
#include "basic/advice.h"
#include "basic/fs.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "disk/own-address.h"
#include "engine/backup/configuration.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "steps.h"

#define BYTES_PER_SEC (50U << 20) /* for the forecast */
#define PROGRESS_INTERVAL USEC_PER_SEC
#define GROWTH (64U << 20) /* of a database while it is read, beside its doubling */

typedef struct Pace {
        Work *w;
        uint64_t begun, reported; /* CLOCK_BOOTTIME */
} Pace;

static int on_progress(uint64_t done, uint64_t remaining, void *userdata) {
        uint64_t now = now_boot();
        Pace *p = userdata;

        if (done > 2 * p->w->db_size + GROWTH)
                return -EFBIG;
        if (now - p->begun > p->w->config->sync_timeout_usec)
                return -ETIME; /* no -ETIMEDOUT, after which it is tried again */
        if (now - p->reported < PROGRESS_INTERVAL)
                return 0;
        p->reported = now;
        work_progress_of(p->w, NULL,
                         &(Progress){ .done = done,
                                      .total = done + remaining,
                                      .rate = done * USEC_PER_SEC / (now - p->begun),
                                      .what = "bytes" },
                         "%" PRIu64 " of %" PRIu64 " MiB", done >> 20, (done + remaining) >> 20);
        return 0;
}

/* Chooses a working voter whose data is not known to differ: one that is up to date before one that lags, and a
 * follower before the leader, which has the most to do. */
static int find_source(Work *w, Host **ret, Error **reterr) {
        _cleanup_(view_done) View v = {};
        unsigned best = 0;
        int r;

        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const ViewMember *m = view_member_by_id(&v, h->member_id);
                unsigned rank = 1;

                if (!member_works(m) || h->diverged)
                        continue;
                if (m->lag <= VOTER_LAG_MAX)
                        rank = m->id == v.cluster.leader ? 2 : 3;
                if (rank >= best) {
                        best = rank;
                        *ret = h;
                }
        }
        if (best == 0)
                return fail(reterr, -EHOSTDOWN, "no member that has the cluster's data has a leader", advise_doctor());
        return 0;
}

typedef struct Saving {
        Pool *pool;
        char *folder;
        const char *path;
        BackupDescription about;
        EtcdSnapshot snapshot;
        EtcdStatus before; /* the snapshot does not say its revision: it has what was applied then, or more */
        Host *source;
        unsigned transfers; /* that have been started */
} Saving;

static void saving_done(Saving *s) {
        free(s->folder);
        pool_free(s->pool);
        etcd_status_done(&s->before);
}

/* Deephaven may be down during an addition. If the first transfer stalls, the job therefore soon looks for another
 * source, in case this one is lost. */
static uint64_t stall_timeout(const Work *w, Saving *s) {
        if (s->transfers++ == 0 && work_patience(w) > 0 && w->config->step_timeout_usec > CALL_TIMEOUT)
                return CALL_TIMEOUT;
        return w->config->step_timeout_usec;
}

static int save_data(Work *w, void *userdata, Error **reterr) {
        Pace pace = { w, now_boot(), now_boot() };
        Saving *s = userdata;
        int r;

        r = find_source(w, &s->source, reterr);
        if (r < 0)
                return r;
        etcd_status_done(&s->before);
        r = etcd_status(w->etcd, s->source->client_url, ETCD_TIMEOUT, &s->before, reterr);
        if (r < 0)
                return r;
        /* A backup is worth making even if its keys cannot be counted. */
        if (etcd_count_keys(w->etcd, s->source->client_url, ETCD_TIMEOUT, &s->about.keys, NULL) < 0)
                s->about.keys = -1;

        s->about.usec = now_real();
        r = etcd_snapshot(w->etcd, s->source->client_url, s->path, stall_timeout(w, s), on_progress, &pace,
                          &s->snapshot, reterr);
        if (r < 0)
                return r;

        w->copy_rate = s->snapshot.bytes * USEC_PER_SEC / (now_boot() - pace.begun + 1) + 1;
        return 0;
}

/* Returns whether the backup has a folder in the store's home, beside those of the jobs. */
static bool stands_alone(const Saving *s) {
        return streq(s->about.reason, BACKUP_NIGHTLY) || s->about.of_job;
}

static int choose_folder(const Work *w, Saving *s, Error **reterr) {
        if (stands_alone(s))
                return backup_store_begin(BACKUP_STORE(w->config), s->about.job, &s->folder, reterr);
        if (w->config->backup_directory)
                return backup_store_make_folder(BACKUP_STORE(w->config), w->job, &s->folder, reterr);

        s->folder = xstrdup(w->dir);
        return 0;
}

/* A backup outside its job's folder has a link there. */
static int link_from_job(const Work *w, const Saving *s, Error **reterr) {
        _cleanup_free_ char *link = format("%s/" BACKUP_SNAPSHOT, w->dir);
        int r;

        if (streq(link, s->path))
                return 0;

        r = symlink(s->path, link) < 0 && errno != EEXIST ? -errno : fsync_parent(link);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", link, strerror(-r));
        return 0;
}

/* etcd's data is worth keeping by itself, so a backup without the configuration fails no job. */
static int save_configuration(Work *w, const Saving *s) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = configuration_save(w, s->folder, &s->about, s->before.cluster_id, &why);
        if (r == -ECANCELED)
                return r;
        if (r < 0)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "The backup has etcd's data only, without configuration and passwords: %s", CAUSE(why, r));
        return 0;
}

static int fill_folder(Work *w, Saving *s, Error **reterr) {
        int r;

        s->path = pool_format(&s->pool, "%s/" BACKUP_SNAPSHOT, s->folder);

        r = cluster_persist(w, save_data, s, reterr);
        if (r < 0)
                return r;

        s->about.revision = s->before.revision;
        s->about.bytes = s->snapshot.bytes;
        s->about.sha256 = s->snapshot.sha256;
        r = backup_store_describe(s->path, &s->about, reterr);
        if (r < 0)
                return r;

        r = save_configuration(w, s);
        if (r < 0)
                return r;

        if (!stands_alone(s))
                return 0;

        s->path = pool_format(&s->pool, "%s/%s/" BACKUP_SNAPSHOT, BACKUP_HOME(w->config), s->about.job);
        return backup_store_commit(BACKUP_STORE(w->config), s->about.job, reterr);
}

static int save_as(Work *w, const char *id, const char *reason, Saving *s, Error **reterr) {
        char address[256];
        int r;

        s->about = (BackupDescription){
                .job = id,
                .of_job = streq(id, w->job) ? NULL : w->job,
                .kind = w->request->kind->name,
                .reason = reason,
                .made_by = pool_strdup(&s->pool, host_own_address(address)),
                .cluster_id = w->roster.cluster_id ?: backup_store_cluster_id(&s->pool),
        };

        backup_store_sweep(BACKUP_STORE(w->config));
        r = choose_folder(w, s, reterr);
        if (r < 0)
                return r;

        r = fill_folder(w, s, reterr);
        if (r < 0) {
                backup_store_discard(BACKUP_STORE(w->config), id);
                return r;
        }

        work_progress_of(w, s->source, &(Progress){},
                         "saved %" PRIu64 " KiB from %s in %s, revision %" PRId64 " or later, SHA-256 %.16s…",
                         s->snapshot.bytes >> 10, s->source->address, s->path, s->before.revision, s->snapshot.sha256);
        return 0;
}

int backup_save(Work *w, const char *reason, Error **reterr) {
        _cleanup_(saving_done) Saving s = {};
        int r;

        r = save_as(w, w->job, reason, &s, reterr);
        if (r < 0)
                return r;

        r = link_from_job(w, &s, reterr);
        if (r < 0)
                return r;

        const BackupNote backup = {
                .path = s.path,
                .bytes = s.about.bytes,
                .revision = s.about.revision,
                .sha256 = s.about.sha256,
                .usec = s.about.usec,
        };

        return NOTE(w, job_notes, backup, &backup, reterr);
}

static int backup_apply(Work *w, Error **reterr) {
        return backup_save(w, w->request->kind->leaves_out ? BACKUP_REPLACED : BACKUP_JOB, reterr);
}

static void backup_foresee(Work *w, StepForecast *f) {
        f->seconds = 1 + (unsigned) (w->db_size / BYTES_PER_SEC);
        f->why = "the backup is kept, even after a rollback";
}

const Step step_backup = {
        .name = "backup",
        .title = "Backing up the etcd data",
        .asks = CHANGES_THIS_HOST,
        .foresee = backup_foresee,
        .apply = backup_apply,
};

/* The job's own ID is for its later backup. */
static int first_backup_apply(Work *w, Error **reterr) {
        _cleanup_(saving_done) Saving s = {};
        char id[JOB_ID_DIGITS + 1];
        int r;

        r = job_random_id(id);
        if (r < 0)
                return r;

        r = save_as(w, id, BACKUP_JOB, &s, reterr);
        if (r < 0)
                return r;

        return NOTE(w, job_notes, first_backup, id, reterr);
}

const Step step_first_backup = {
        .name = "first-backup",
        .title = "Backing up the etcd data before the installer runs",
        .asks = CHANGES_THIS_HOST,
        .refuses = true,
        .foresee = backup_foresee,
        .apply = first_backup_apply,
};
