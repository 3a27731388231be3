/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "other-jobs.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "disk/lock-file.h"
#include "job-view.h"
#include "v0/v0.h"

/* "dh1 (10.0.0.1)"; the address alone where the job's plan has no name for it. Caller frees. */
static char *name_of_host(const char *address, const json_t *plan) {
        const char *name = json_get_string(json_find(json_object_get(plan, "hosts"), "address", address), "hostname");

        return name ? format("%s (%s)", name, address) : strdup(address);
}

/* A rehearsal that has succeeded is "rolled-back" on the other hosts. */
static json_t *text_of_job(const char *id, const char *host, const json_t *plan) {
        if (streq(json_get_string(json_object_get(plan, "job"), "kind"), "rehearse"))
                return json_sprintf(
                        "a rehearsal of %s, which always restores this host; on that host, see: dhetcd show %s", host,
                        id);
        return json_sprintf("a job of %s; on that host, see: dhetcd show %s", host, id);
}

static json_t *job_of_other_host(const char *id) {
        _cleanup_json_ json_t *plan = NULL, *outcome = NULL, *job = NULL;
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_free_ char *name = NULL, *why = NULL;
        const char *host;
        bool locked;
        int r;

        r = host_records_check(id, &why);
        if (r < 0)
                return job_view_unreadable(id, DHETCD_HOST_DIR, error_text(why, r));
        plan = host_plan_read(id); /* a repair has sent none */
        outcome = host_outcome_read(id);
        locked = host_lock_read(&lock, NULL) > 0 && streq(lock.job, id);
        host = locked ? lock.coordinator : json_get_string(outcome, "by");
        if (!host || address_is_local(host) > 0)
                return NULL;

        name = name_of_host(host, json_object_get(plan, "plan"));

        job = json_pack("{ss s[] s{} sI sI ss so ss}", "job", id, "nodes", "options", "queued_usec",
                        (json_int_t) lock.since_usec, "ended_usec", json_get_integer(outcome, "time_usec", 0), "state",
                        locked ? "locked" : json_get_string(outcome, "outcome") ?: "unknown", "text",
                        text_of_job(id, name ?: host, plan), "host", host);
        if (job && plan && json_object_update(job, json_object_get(plan, "job")) < 0)
                return NULL;
        return TAKE_PTR(job);
}

/* A job of this host whose record was not loaded into the queue. */
static json_t *unloaded_job(const char *id) {
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        if (v0_is_job(DHETCD_JOBS_DIR, id))
                return v0_job_view(DHETCD_JOBS_DIR, id);
        r = job_load(DHETCD_JOBS_DIR, id, &j, &why);
        if (r < 0)
                return job_view_unreadable(id, DHETCD_JOBS_DIR, error_text(why, r));
        return job_view_unreadable(id, DHETCD_JOBS_DIR, "its record is not loaded yet; run: systemctl restart dhetcdd");
}

json_t *other_job(const char *id) {
        _cleanup_free_ char *dir = NULL;

        if (!job_id_is_valid(id))
                return NULL;
        dir = format("%s/%s", DHETCD_JOBS_DIR, id);
        if (!dir)
                return NULL;
        return path_exists(dir) != 0 ? unloaded_job(id) : job_of_other_host(id);
}

static int insert_by_time(json_t *jobs, json_t *job) {
        size_t at = json_array_size(jobs);

        while (at > 0 && json_get_integer(json_array_get(jobs, at - 1), "queued_usec", 0) >
                                 json_get_integer(job, "queued_usec", 0))
                at--;
        return json_array_insert_new(jobs, at, job);
}

static int add_jobs_of(const char *path, const JobQueue *own, json_t *jobs) {
        _cleanup_(closedirp) DIR *dir = opendir(path);
        struct dirent *entry;

        while (dir && (entry = readdir(dir))) {
                json_t *job;

                if (job_queue_find(own, entry->d_name) || json_find(jobs, "job", entry->d_name))
                        continue;
                job = other_job(entry->d_name);
                if (job && insert_by_time(jobs, job) < 0)
                        return -ENOMEM;
        }
        return 0;
}

json_t *other_jobs(const JobQueue *own) {
        _cleanup_json_ json_t *jobs = json_array();

        if (add_jobs_of(DHETCD_JOBS_DIR, own, jobs) < 0 || add_jobs_of(DHETCD_HOST_DIR, own, jobs) < 0)
                return NULL;
        return TAKE_PTR(jobs);
}
