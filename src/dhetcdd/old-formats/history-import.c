/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "history-import.h"

#include <dirent.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/json-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/history/next-entry.h"
#include "disk/lock-file.h"
#include "kinds/kinds.h"
#include "protocol/method-files.h"
#include "txn/txn-log.h"

/* origin.json, and renewal.json. */
typedef struct OldNote {
        Pool *pool;
        const char *job, *kind;
        uint64_t usec;
        char *const *left_out, *const *members;
        bool force;
} OldNote;
DECLARE_RECORD(OldNote, old_note);

DEFINE_RECORD(OldNote, old_note,
        FIELD(job, .required = true),
        FIELD(kind),
        FIELD(usec),
        FIELD(left_out),
        FIELD(members),
        FIELD(force));

typedef struct OldJob {
        JobOrder order;
        RosterRecord roster;
        const char *host, *outcome;
        uint64_t ended_usec; /* by this host's clock, which alone orders the entries */
        const json_t *lost;  /* the addresses that the job's host still waits for; NULL on other hosts */
        bool back, removed;
} OldJob;

typedef struct Import {
        Pool *pool;
        const char *dir;
        OldJob *jobs;
        size_t n_jobs;
        OldNote origin, renewal;
} Import;

static void import_done(Import *im) {
        pool_free(im->pool);
        free(im->jobs);
}

static const json_t *read_json(Import *im, const char *folder, const char *job, const char *name) {
        _cleanup_free_ char *path = format("%s/%s/%s/%s", im->dir, folder, job, name);
        json_t *json;

        if (json_file_read(path, &json, NULL) < 0)
                return NULL;
        return pool_take_json(&im->pool, json);
}

/* "dhetcd list" reports the records that cannot be read. */
static bool read_record(Import *im, const char *folder, const char *job, const char *name, const RecordType *type,
                        void *ret) {
        const json_t *json = read_json(im, folder, job, name);

        return json && record_read(type, json, &im->pool, ret, NULL) >= 0;
}

static bool read_own_job(Import *im, const char *id, OldJob *ret) {
        _cleanup_free_ char *dir = format("%s/jobs/%s", im->dir, id);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        JobRecord record;

        if (!read_record(im, "jobs", id, "job.json", job_record_type(), &record) ||
            !read_record(im, "jobs", id, "plan.json", roster_record_type(), &ret->roster))
                return false;
        if (txn_log_read(dir, &records, NULL, NULL) < 0 || !txn_state_is_final(txn_state_of(records)))
                return false;

        ret->order = record.order;
        ret->outcome = txn_state_to_string(txn_state_of(records));
        ret->back = txn_went_back(records) || !txn_was_committed(records);
        ret->removed = txn_state_of(records) == TXN_FAILED;
        ret->lost = read_json(im, "jobs", id, JOB_LOST_HOSTS_FILE) ?: pool_take_json(&im->pool, json_array());
        /* A refused rollback has overwritten the time of the end in the job's record. */
        FOREACH_ITEM (line, records, items)
                if (line->type == TXN_RECORD_END)
                        ret->ended_usec = (uint64_t) line->time;
        FOREACH_ITEM (host, &ret->roster, hosts)
                if (host->address && address_is_local(host->address) > 0)
                        ret->host = host->address;
        return true;
}

/* A refused rollback has overwritten the time of the outcome, but not the job's last snapshot. */
static uint64_t time_of_end(const Import *im, const char *id, const HostOutcome *end) {
        _cleanup_free_ char *path = format("%s/host/%s/" SNAPSHOTS_FOLDER "/unlock", im->dir, id);
        struct stat st;
        uint64_t taken;

        if (lstat(path, &st) < 0 || !streq(end->outcome, "succeeded"))
                return end->time_usec;

        taken = (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC + (uint64_t) st.st_mtim.tv_nsec / 1000;
        return taken < end->time_usec ? taken : end->time_usec;
}

static bool read_other_job(Import *im, const char *id, OldJob *ret) {
        PortablePlan plan;
        HostOutcome end;

        if (!read_record(im, "host", id, "plan.json", portable_plan_type(), &plan) ||
            !read_record(im, "host", id, "outcome.json", outcome_file_type(), &end))
                return false;

        *ret = (OldJob){
                .order = plan.job,
                .roster = plan.plan,
                .host = end.by,
                .outcome = end.outcome,
                .ended_usec = time_of_end(im, id, &end),
                .back = !streq(end.outcome, "succeeded"),
        };
        return true;
}

static bool has_job(const Import *im, const char *id) {
        FOREACH_ITEM (job, im, jobs)
                if (streq(job->order.job, id))
                        return true;
        return false;
}

static void add_job(Import *im, const OldJob *job) {
        im->jobs = xreallocarray(im->jobs, im->n_jobs + 1, sizeof(OldJob));
        im->jobs[im->n_jobs++] = *job;
}

static bool is_worth_an_entry(const OldJob *job, const char *id) {
        const JobKind *kind = job_kind_from_string(job->order.kind);

        if (!kind || !streq(job->order.job, id) || job->roster.entry)
                return false;
        return json_array_size(job->lost) > 0 || (!job->back && !kind->rehearses);
}

static void read_jobs(Import *im, const char *folder, bool (*read_job)(Import *im, const char *id, OldJob *ret)) {
        _cleanup_free_ char *path = format("%s/%s", im->dir, folder);
        _cleanup_(closedirp) DIR *dir = opendir(path);
        const struct dirent *e;

        while (dir && (e = readdir(dir))) {
                OldJob job = {};

                if (!job_id_is_valid(e->d_name) || has_job(im, e->d_name) || !read_job(im, e->d_name, &job) ||
                    !is_worth_an_entry(&job, e->d_name))
                        continue;
                add_job(im, &job);
        }
}

/* A note outlives the records of its job. That of a job that is still open gets its entry from the recovery. */
static void read_note(Import *im, const char *name, const char *kind, OldNote *ret) {
        HostLock lock = {};

        (void) read_record(im, "host", ".", "lock.json", lock_file_type(), &lock);
        if (!read_record(im, ".", ".", name, old_note_type(), ret) || !job_id_is_valid(ret->job) ||
            streq(ret->job, lock.job)) {
                *ret = (OldNote){};
                return;
        }
        if (has_job(im, ret->job))
                return;
        add_job(im,
                &(OldJob){ .order = { .job = ret->job, .kind = ret->kind ?: kind, .uid = -1, .queued_usec = ret->usec },
                           .outcome = "succeeded",
                           .ended_usec = ret->usec ?: UINT64_MAX });
}

static int by_end(const void *a, const void *b) {
        const OldJob *x = a, *y = b;

        return (x->ended_usec > y->ended_usec) - (x->ended_usec < y->ended_usec);
}

/* Only the job's host knows which hosts have returned since. The others await those that could form a cluster. */
static int take_hosts(const OldJob *job, HistoryEntry *e) {
        RosterHost *hosts = pool_calloc(&e->pool, job->roster.n_hosts, sizeof(RosterHost));

        for (size_t i = 0; i < job->roster.n_hosts; i++) {
                hosts[i] = job->roster.hosts[i];
                hosts[i].lost = json_has_string(job->lost, hosts[i].address) || (e->founds && hosts[i].leaves);
        }
        return entry_take_roster(e, &(RosterRecord){ .hosts = hosts, .n_hosts = job->roster.n_hosts }, job->removed);
}

static int take_origin(const OldNote *origin, const EntryMark *mark, HistoryEntry *e) {
        e->origin = mark;
        STRV_FOREACH (address, origin->left_out) {
                EntryHost *host;

                if (address_check(*address) < 0 || entry_find_host(e, *address))
                        continue;
                host = entry_add_host(e, *address);
                if (!host)
                        return -E2BIG;
                entry_set_left(e, host, /* left_out= */ true);
                host->missed = e->number;
        }
        return 0;
}

static int append_job(const Import *im, const OldJob *job, const char *initial_cluster, const char *cluster_id,
                      History *h, Error **reterr) {
        const JobKind *kind = job_kind_from_string(job->order.kind);
        _cleanup_(history_entry_done) HistoryEntry e = {
                .job = job->order.job,
                .kind = job->order.kind,
                .nodes = kind && kind->nodes_max > 0 ? job->order.nodes : NULL,
                .host = job->host,
                .requested_by = job_order_requester(&job->order),
                .usec = job->order.queued_usec,
                .outcome = job->outcome,
                .back = job->back,
                .founds = kind && kind->leaves_out && !job->back,
                .imported = true,
                .cluster_id = job->roster.cluster_id ?: cluster_id,
        };
        char *const ends[] = { (char *) job->order.options.ends_job, NULL };
        const EntryMark mark = { h->n + 1, e.job, e.kind, e.usec };
        const Unfinished renewal = unfinished_renewal(&e, im->renewal.force);
        int r;

        if (e.founds && ends[0])
                e.ends = ends;
        entry_begin(&e, h, &(HistoryState){});

        if (job->roster.hosts)
                r = take_hosts(job, &e);
        else
                r = entry_take_initial_cluster(&e, initial_cluster);
        if (r < 0)
                return r;

        if (streq(e.job, im->origin.job)) {
                r = take_origin(&im->origin, &mark, &e);
                if (r < 0)
                        return r;
        }
        if (streq(e.job, im->renewal.job) && entry_has_members(&e, im->renewal.members))
                e.unfinished = &renewal;

        entry_end(&e, h);

        return history_append(h, &e, reterr);
}

int history_import(const char *dir, const char *initial_cluster, const char *cluster_id, History *ret, Error **reterr) {
        _cleanup_(import_done) Import im = { .dir = dir };
        int r;

        read_jobs(&im, "jobs", read_own_job);

        read_jobs(&im, "host", read_other_job);

        read_note(&im, "origin.json", "restore", &im.origin);

        read_note(&im, "renewal.json", "renew", &im.renewal);

        if (im.n_jobs > 0)
                qsort(im.jobs, im.n_jobs, sizeof(OldJob), by_end);
        FOREACH_ITEM (job, &im, jobs) {
                r = append_job(&im, job, initial_cluster, cluster_id, ret, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int history_import_own(Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(history_done) History h = {};
        _cleanup_free_ char *latest = NULL;
        int r;

        if (path_exists(HISTORY_PATH) != 0 || path_exists(HISTORY_PATH ".damaged") != 0)
                return 0;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                config = NULL;
        latest = realpath(DH_ETCD_LATEST, NULL);

        r = history_import(DHETCD_STATE_DIR, config ? config->initial_cluster : NULL,
                           latest ? strrchr(latest, '/') + 1 : NULL, &h, reterr);
        if (r < 0 || h.n == 0)
                return r;
        r = history_save(HISTORY_PATH, &h, reterr);
        if (r < 0)
                return r;

        return 1;
}
