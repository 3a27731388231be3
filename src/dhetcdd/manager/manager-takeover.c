/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TakeOver: a job of another host, which never comes back, becomes a job of this one, made from this host's copy of its
 * plan. Whether the other host is really unreachable the worker finds out, before it does anything. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "dhetcdd/host/host-history.h"
#include "disk/lock-file.h"
#include "manager-internal.h"
#include "txn/txn-log.h"

/* What is taken over. */
typedef struct Takeover {
        json_t *plan;
        char *from; /* the job's host */
} Takeover;

static void takeover_done(Takeover *t) {
        json_decref(t->plan);
        free(t->from);
}

/* ---- what this host knows ---- */

/* -ENOENT: nothing is known of the job. */
static int read_host_plan(const char *job, json_t **ret, char **reterr) {
        _cleanup_free_ char *path = host_plan_path(job);
        _cleanup_json_ json_t *plan = NULL;
        int r = json_file_read(path, &plan, reterr);

        if (r == -ENOENT)
                return fail(reterr, r,
                            "This host has no record of job '%s'. Run the command on a host of that job: a member of "
                            "the cluster, or the new node",
                            SHORT(job));
        if (r < 0)
                return r;
        if (!streq(json_get_string(json_object_get(plan, "job"), "job"), job) ||
            !json_is_object(json_object_get(plan, "plan")) || !json_get_string(plan, "authorities"))
                return fail(reterr, -EBADMSG, "%s is damaged; try the command on another host of the job", path);
        *ret = TAKE_PTR(plan);
        return 0;
}

/* As read_host_plan(). -EINVAL: it needs no end here. */
static int load_takeover(const char *job, Takeover *ret, char **reterr) {
        _cleanup_(host_lock_done) HostLock lock = {};
        int r;

        r = read_host_plan(job, &ret->plan, reterr);
        if (r >= 0)
                r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        if (r == 0 || !streq(lock.job, job))
                return fail(
                        reterr, -EINVAL,
                        "This host is not locked by job %s, which has already ended here. See \"dhetcd show %s\" on %s",
                        job, job, json_get_string(ret->plan, "coordinator") ?: "the job's host");
        ret->from = strdup(lock.coordinator);
        return ret->from ? 0 : -ENOMEM;
}

/* ---- the job ---- */

static int make_job(const char *id, const Takeover *t, Job **ret, char **reterr) {
        _cleanup_json_ json_t *v = json_deep_copy(json_object_get(t->plan, "job"));
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ char *text = format("taking it over from %s", t->from);
        _cleanup_json_ json_t *more = NULL;
        int r;

        more = json_pack("{ss ss ss* sI sb ss}", "job", id, "state", "running", "text", text, "ended_usec",
                         (json_int_t) 0, "cancel", 0, "taken_over_from", t->from);
        if (!v || !more || json_object_update(v, more) < 0)
                return -ENOMEM;
        r = job_from_json(v, &j, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the plan of job %s is damaged", id);
        *ret = TAKE_PTR(j);
        return 0;
}

static int write_text(const char *dir, const char *name, const char *text) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        if (!path || !text)
                return -ENOMEM;
        return write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
}

/* The log says that it is a takeover. */
static int write_log(const char *dir, const char *from) {
        _cleanup_json_ json_t *note = json_pack("{ss}", "from", from);
        _cleanup_(txn_log_freep) TxnLog *log = NULL;
        int r = note ? txn_log_open(dir, /* create= */ true, &log, NULL) : -ENOMEM;

        return r < 0 ? r : txn_log_append(log, "note", &(TxnRecord){ .key = JOB_TAKEOVER_NOTE, .value = note }, NULL);
}

/* job.json comes last: what a crash leaves before it is no job, and goes with the next try. */
static int write_adopted_job(const Manager *m, const Job *j, const Takeover *t, char **reterr) {
        _cleanup_free_ char *dir = job_dir(j, m->jobs_dir), *plan = format("%s/%s/plan.json", m->jobs_dir, j->id);
        int r;

        r = dir && plan ? remove_tree(dir) : -ENOMEM;
        if (r >= 0)
                r = mkdir_durable(dir, 0700);
        if (r >= 0)
                r = json_file_write(plan, json_object_get(t->plan, "plan"), NULL);
        if (r >= 0)
                r = write_text(dir, "trust.pem", json_get_string(t->plan, "authorities"));
        if (r >= 0)
                r = write_log(dir, t->from);
        return r < 0 ? fail(reterr, r, "%s cannot be written: %s", dir ?: j->id, strerror(-r))
                     : job_save(j, m->jobs_dir, reterr);
}

/* A takeover replaces the job's folder, so a record there that is not in the queue would be lost. */
static int check_no_record(const Manager *m, const char *id, char **reterr) {
        _cleanup_free_ char *path = format("%s/%s/job.json", m->jobs_dir, id);

        if (!path)
                return -ENOMEM;
        if (job_id_is_valid(id) && path_exists(path) != 0)
                return fail(reterr, -EINVAL, "This host has a record of job %s that it cannot use; see: dhetcd show %s",
                            id, id);
        return 0;
}

static int begin_takeover(Manager *m, const char *id, char **reterr) {
        _cleanup_(takeover_done) Takeover t = {};
        Job *known = job_queue_find(&m->queue, id);
        _cleanup_(job_freep) Job *j = NULL;
        int r;

        r = known ? 0 : check_no_record(m, id, reterr);
        if (r < 0)
                return r;
        r = load_takeover(id, &t, reterr);
        if (r >= 0)
                r = make_job(id, &t, &j, reterr);
        if (r < 0)
                return r;
        if (known) /* a takeover that was refused */
                job_queue_remove(&m->queue, known);
        r = write_adopted_job(m, j, &t, reterr);
        if (r >= 0)
                r = job_queue_add(&m->queue, j);
        if (r < 0) { /* else the next start of dhetcdd would run it */
                (void) (job_remove_refused(m->jobs_dir, id) < 0);
                return r;
        }

        log_event(EVENT_JOB_TAKEN_OVER, LOG_NOTICE, &(EventContext){ .job = id, .host = t.from },
                  "Job %s of host %s is taken over by this host", id, t.from);
        manager_emit_job_changed(m, TAKE_PTR(j));
        manager_kick(m);
        return 0;
}

/* ---- the method ---- */

/* 1: to be begun. 0: it was begun already. */
static int resume_known_job(Manager *m, Job *j, char **reterr) {
        if (!j->taken_over_from)
                return fail(reterr, -EINVAL, "Job %s was started on this host; run: dhetcd recover %s", j->id, j->id);
        if (j->state == JOB_REFUSED)
                return 1;
        if (j->state == JOB_STUCK)
                manager_recover_job(m, j, /* retry= */ false, NULL);
        else if (j->state != JOB_RUNNING)
                return fail(reterr, -EINVAL, "Job %s was taken over and has ended: %s", j->id,
                            job_state_to_string(j->state));
        return 0;
}

static int request_takeover(Manager *m, const char *id, char **reterr) {
        Job *known = job_queue_find(&m->queue, id), *running = manager_running_job(m);
        int r = known ? resume_known_job(m, known, reterr) : 1;

        if (r <= 0)
                return r;
        /* It may wait for the very locks that are to be taken over. */
        if (running)
                return fail(reterr, -EBUSY, "Job %s is running on this host; cancel it first: dhetcd cancel %s",
                            running->id, running->id);
        return begin_takeover(m, id, reterr);
}

int manager_method_take_over(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_strv_ char **nodes = NULL;
        _cleanup_json_ json_t *plan = NULL;
        _cleanup_free_ char *text = NULL;
        Manager *m = userdata;
        const Job *known;
        const char *id;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r >= 0)
                r = sd_bus_message_read_basic(message, 's', &id);
        if (r < 0)
                return r;
        if (!job_id_is_valid(id))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "'%s' is not a valid job ID", SHORT(id));
        known = job_queue_find(&m->queue, id);
        if (!known) {
                r = read_host_plan(id, &plan, &text);
                if (r >= 0)
                        r = job_nodes_from_json(json_object_get(json_object_get(plan, "job"), "nodes"), &nodes);
                if (r < 0)
                        return manager_set_error(error, r, error_text(text, r));
        }
        r = manager_ask(m, message, POLKIT_ROLLBACK, known ? known->nodes : nodes,
                        (const char *const[]){ "job", id, NULL }, manager_method_take_over, error);
        if (r != 0)
                return r;

        r = request_takeover(m, id, &text);
        return r < 0 ? manager_set_error(error, r, error_text(text, r)) : sd_bus_reply_method_return(message, NULL);
}
