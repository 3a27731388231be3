/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "other-jobs.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "disk/lock-file.h"
#include "job-view.h"
#include "kinds/kinds.h"
#include "protocol/roster.h"
#include "old-formats/v0-records.h"

/* "dh1 (10.0.0.1)"; the address alone where the job's roster has no name for it. Caller frees. */
static char *name_of_host(const char *address, const RosterRecord *roster) {
        FOREACH_ITEM (host, roster, hosts)
                if (streq(host->address, address) && host->hostname)
                        return format("%s (%s)", host->hostname, address);
        return xstrdup(address);
}

/* A rehearsal that has succeeded is "rolled-back" on the other hosts. */
static Error *text_of_job(const char *id, const char *address, const PortablePlan *plan, const char *state) {
        _cleanup_free_ char *host = name_of_host(address, &plan->plan);
        const JobKind *kind = job_kind_from_string(plan->job.kind);

        if (kind && kind->rehearses)
                return error_new("a rehearsal of %s, which always restores this host", host,
                                 advise_on(address, "For details, run", "dhetcd show %s", id));
        if (job_outcome_precedes_installer(plan->job.kind, state))
                return error_new("a job of %s, which added the nodes", host,
                                 advise_on(address, "For the result of the installer, run", "dhetcd show %s", id));
        return error_new("a job of %s", host, advise_on(address, "For details, run", "dhetcd show %s", id));
}

static int job_of_other_host(const char *id, JobView *ret) {
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        _cleanup_(outcome_file_done) HostOutcome outcome = {};
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_free_ char *path = host_plan_path(id);
        _cleanup_free_ Error *why = NULL;
        JobOrder *order = &ret->record.order;
        const char *host, *ended;
        bool locked;
        int r;

        r = host_records_check(id, &why);
        if (r < 0) {
                job_view_unreadable(id, DHETCD_HOST_DIR, CAUSE(why, r), ret);
                return 0;
        }

        (void) host_outcome_find(id, &outcome);
        locked = host_lock_read(&lock, NULL) > 0 && streq(lock.job, id);
        host = locked ? lock.coordinator : outcome.by;
        if (!host || address_is_local(host) > 0)
                return -ENOENT;

        if (portable_plan_load(path, &plan, NULL) < 0) /* not every job sends one */
                plan.job.uid = -1;

        *ret = (JobView){ .pool = TAKE_PTR(plan.pool),
                          .record.order = plan.job,
                          .record.ended_usec = outcome.time_usec };
        order->job = pool_strdup(&ret->pool, id);
        if (order->queued_usec == 0)
                order->queued_usec = lock.since_usec;

        ended = outcome.outcome ?: "unknown";
        ret->record.state = pool_strdup(&ret->pool, locked ? "locked" : ended);

        ret->host = pool_strdup(&ret->pool, host);

        job_view_take_problem(ret, text_of_job(id, host, &plan, ret->record.state));
        return 0;
}

/* A job of this host whose record was not loaded into the queue. */
static int unloaded_job(const char *id, JobView *ret) {
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        if (v0_is_job(DHETCD_JOBS_DIR, id))
                return v0_job_view(DHETCD_JOBS_DIR, id, ret);

        r = job_load(DHETCD_JOBS_DIR, id, &j, &why);
        if (r < 0) {
                job_view_unreadable(id, DHETCD_JOBS_DIR, CAUSE(why, r), ret);
                return 0;
        }

        r = fail(&why, -ENODATA, "its record is not loaded yet", advise("Run", "systemctl restart dhetcdd"));
        job_view_unreadable(id, DHETCD_JOBS_DIR, CAUSE(why, r), ret);
        return 0;
}

int other_job(const char *id, JobView *ret) {
        _cleanup_free_ char *dir = NULL;

        if (!job_id_is_valid(id))
                return -ENOENT;

        dir = format("%s/%s", DHETCD_JOBS_DIR, id);
        if (path_exists(dir) != 0)
                return unloaded_job(id, ret);
        return job_of_other_host(id, ret);
}

/* Takes the view over on success. */
static void insert_by_time(OtherJobs *jobs, JobView *job) {
        size_t at = jobs->n_items;

        jobs->items = xreallocarray(jobs->items, jobs->n_items + 1, sizeof(JobView));
        jobs->n_items++;

        for (; at > 0 && jobs->items[at - 1].record.order.queued_usec > job->record.order.queued_usec; at--)
                jobs->items[at] = jobs->items[at - 1];
        jobs->items[at] = *job;
        *job = (JobView){};
}

static bool has_job(const OtherJobs *jobs, const char *id) {
        FOREACH_ITEM (job, jobs, items)
                if (streq(job->record.order.job, id))
                        return true;
        return false;
}

static int add_jobs_of(const char *path, const JobQueue *own, OtherJobs *jobs) {
        _cleanup_(closedirp) DIR *dir = opendir(path);
        struct dirent *entry;

        while (dir && (entry = readdir(dir))) {
                _cleanup_(job_view_done) JobView job = {};
                int r;

                if (job_queue_find(own, entry->d_name) || has_job(jobs, entry->d_name))
                        continue;

                r = other_job(entry->d_name, &job);
                if (r == -ENOENT)
                        continue;
                if (r < 0)
                        return r;

                insert_by_time(jobs, &job);
        }
        return 0;
}

int other_jobs_read(const JobQueue *own, OtherJobs *jobs) {
        int r;

        r = add_jobs_of(DHETCD_JOBS_DIR, own, jobs);
        if (r < 0)
                return r;

        return add_jobs_of(DHETCD_HOST_DIR, own, jobs);
}

void other_jobs_done(OtherJobs *jobs) {
        FOREACH_ITEM (job, jobs, items)
                job_view_done(job);
        free(jobs->items);
        *jobs = (OtherJobs){};
}
