/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "takeover.h"

#include "basic/advice.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "disk/lock-file.h"
#include "protocol/job-notes.h"
#include "transitions.h"

int takeover_read_plan(const char *job, PortablePlan *ret, Error **reterr) {
        _cleanup_free_ char *path = host_plan_path(job);
        int r;

        r = portable_plan_load(path, ret, reterr);
        if (r == -ENOENT)
                return fail(
                        reterr, r, "This host has no record of job '%s'", SHORT(job),
                        advise_text("Run the command on a host of that job: a member of the cluster, or the new node"));
        if (r < 0)
                return r;
        if (!streq(ret->job.job, job) || !job_nodes_are_valid(ret->job.nodes) || !ret->authorities)
                return fail(reterr, -EBADMSG, "%s is damaged", path,
                            advise_text("Try the command on another host of the job"));
        return 0;
}

/* Returns -EINVAL if the job has ended on this host. */
static int make_job(const PortablePlan *plan, const Requester *by, Job **ret, Error **reterr) {
        JobRecord record = { .order = plan->job, .state = job_state_to_string(JOB_RUNNING) };
        _cleanup_(host_lock_done) HostLock lock = {};
        _cleanup_free_ char *text = NULL;
        const char *id = plan->job.job;
        int r;

        r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        if (r == 0 || !streq(lock.job, id))
                return fail(reterr, -EINVAL, "This host is not locked by job %s, which has already ended here", id,
                            advise_on(plan->coordinator, "For details, run", "dhetcd show %s", id));

        if (!plan->plan.hosts)
                return fail(reterr, -EBADMSG, "the plan of job %s is damaged", id,
                            advise_text("Try the command on another host of the job"));

        text = format("taking it over from %s", lock.coordinator);
        record.text = text;
        record.taken_over_by = by;
        record.taken_over_from = lock.coordinator;
        r = job_from_record(&record, ret, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the plan of job %s is damaged", id);
        return 0;
}

/* The log begins with the note that this is a takeover. */
static int write_log(const char *dir, const char *from) {
        JobNotes notes = { .takeover = &(TakeoverNote){ .from = from } };
        _cleanup_(txn_log_freep) TxnLog *log = NULL;
        _cleanup_json_ json_t *note = NULL;
        const char *key;
        int r;

        note = record_write_member(job_notes_type(), &notes, offsetof(JobNotes, takeover), &key);

        r = txn_log_open(dir, /* create= */ true, &log, NULL);
        if (r < 0)
                return r;

        return txn_log_append(log, TXN_RECORD_NOTE, &(TxnRecord){ .key = key, .value = note }, NULL);
}

static int write_worker_files(const char *dir, const PortablePlan *plan, const char *from) {
        _cleanup_free_ char *roster = format("%s/plan.json", dir), *trust = format("%s/trust.pem", dir);
        int r;

        r = remove_tree(dir);
        if (r < 0)
                return r;
        r = mkdir_durable(dir, 0700);
        if (r < 0)
                return r;
        r = roster_record_save(roster, &plan->plan, NULL);
        if (r < 0)
                return r;
        r = write_file_durable(trust, plan->authorities, strlen(plan->authorities), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return r;

        return write_log(dir, from);
}

/* job.json comes last: what a crash leaves before it is no job, and goes with the next try. */
static int adopt_job(JobStore *s, Job *j, const PortablePlan *plan, Error **reterr) {
        _cleanup_free_ char *dir = job_dir(j, s->dir);
        int r;

        r = write_worker_files(dir, plan, j->record.taken_over_from);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", dir, strerror(-r));

        r = job_save(j, s->dir, reterr);
        if (r < 0)
                return r;

        return job_queue_add(&s->queue, j);
}

/* A takeover replaces the job's folder, so a record there that is not in the queue would be lost. */
static int check_no_record(const JobStore *s, const char *id, Error **reterr) {
        _cleanup_free_ char *path = format("%s/%s/job.json", s->dir, id);

        if (job_id_is_valid(id) && path_exists(path) != 0)
                return fail(reterr, -EINVAL, "This host has a record of job %s that it cannot use", id,
                            advise("For details, run", "dhetcd show %s", id));
        return 0;
}

static int begin_takeover(JobStore *s, const char *id, const Requester *by, Error **reterr) {
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        Job *known = job_queue_find(&s->queue, id);
        _cleanup_(job_freep) Job *j = NULL;
        int r;

        r = known ? 0 : check_no_record(s, id, reterr);
        if (r < 0)
                return r;
        r = takeover_read_plan(id, &plan, reterr);
        if (r < 0)
                return r;
        r = make_job(&plan, by, &j, reterr);
        if (r < 0)
                return r;
        if (known) /* a takeover that was refused */
                job_queue_remove(&s->queue, known);
        r = adopt_job(s, j, &plan, reterr);
        if (r < 0) { /* else the next start of dhetcdd would run it */
                (void) (job_remove_refused(s->dir, id) < 0);
                return r;
        }

        log_event(EVENT_JOB_TAKEN_OVER, LOG_NOTICE,
                  &(EventContext){ .job = id, .host = j->record.taken_over_from, .job_units = j->record.order.units },
                  "Job %s of host %s is taken over by this host", id, j->record.taken_over_from);
        store_emit_job_changed(s, TAKE_PTR(j));
        store_wake(s);
        return 0;
}

/* 1: to be begun. 0: it was begun already. */
static int resume_known_job(JobStore *s, Job *j, Error **reterr) {
        if (!j->record.taken_over_from)
                return fail(reterr, -EINVAL, "Job %s was started on this host", j->id,
                            advise("Run", "dhetcd recover %s", j->id));
        if (j->state == JOB_REFUSED)
                return 1;
        if (j->state == JOB_STUCK)
                job_request_recovery(s, j, /* retry= */ false, NULL);
        else if (j->state != JOB_RUNNING)
                return fail(reterr, -EINVAL, "Job %s was taken over and has ended: %s", j->id,
                            job_state_to_string(j->state));
        return 0;
}

int takeover_request(JobStore *s, const char *id, const Requester *by, Error **reterr) {
        Job *known = job_queue_find(&s->queue, id), *running = job_queue_running(&s->queue);
        int r = known ? resume_known_job(s, known, reterr) : 1;

        if (r <= 0)
                return r;
        /* It may wait for the very locks that are to be taken over. */
        if (running)
                return fail(reterr, -EBUSY, "Job %s is running on this host", running->id,
                            advise("Cancel it first", "dhetcd cancel %s", running->id));
        return begin_takeover(s, id, by, reterr);
}
