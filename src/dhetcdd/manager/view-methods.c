/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "methods.h"

#include "basic/advice.h"
#include "basic/json-util.h"
#include "basic/names.h"
#include "basic/record-array.h"
#include "dhetcdd/history-list.h"
#include "dhetcdd/job-account.h"
#include "dhetcdd/job-steps.h"
#include "dhetcdd/job-view.h"
#include "dhetcdd/old-formats/v0-records.h"
#include "dhetcdd/other-jobs.h"
#include "disk/history/history.h"
#include "protocol/probe.h"
#include "reply.h"

static int no_such_job(const char *id, sd_bus_error *error) {
        return manager_fail(
                error, -ENOENT, "Job '%s' was not found", SHORT(id),
                advise("Only the host that ran a job has its record. To list the jobs, run", "dhetcd list"));
}

int manager_find_job(Manager *m, sd_bus_message *message, Job **ret, sd_bus_error *error) {
        _cleanup_(job_view_done) JobView other = {};
        const Error *text;
        const char *id;
        int r;

        r = manager_read_first(message, &id);
        if (r < 0)
                return r;
        *ret = job_queue_find(&m->store.queue, id);
        if (*ret)
                return 0;
        r = other_job(id, &other);
        if (r == -ENOENT)
                return no_such_job(id, error);
        if (r < 0)
                return r;
        text = other.record.problem ?: PLAIN(other.record.text);
        if (other.release && streq(other.record.state, "stuck"))
                return manager_fail(error, -EINVAL, "Job %s: %s", id, text);
        if (other.release)
                return manager_fail(error, -EINVAL, "Job %s has ended, and jobs of dhetcd 0.1.0 can only be shown", id,
                                    advise("To remove a node from the cluster", "dhetcd remove ADDRESS"));
        if (other.unreadable)
                return manager_fail(error, -EINVAL, "Job %s cannot be read: %s", id, text);
        return manager_fail(error, -ENOENT, "This is %s", text);
}

static JobEntry entry_of(const JobRecord *record, const char *host, unsigned position) {
        return (JobEntry){
                .position = position,
                .job = record->order.job,
                .kind = record->order.kind,
                .nodes = record->order.nodes,
                .state = record->state,
                .queued_usec = record->order.queued_usec,
                .ended_usec = record->ended_usec,
                .text = record->text,
                .host = host,
        };
}

static bool is_partial_rehearsal(const JobStore *s, const Job *j) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        return j->kind->rehearses && job_read_log(j, s->dir, &records, NULL) >= 0 && job_is_partial(j->kind, records);
}

int manager_method_list_jobs(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(other_jobs_done) OtherJobs others = {};
        _cleanup_(job_list_done) JobList list = {};
        _cleanup_json_ json_t *json = NULL;
        const Manager *m = userdata;
        const JobQueue *q = &m->store.queue;
        int r;

        r = other_jobs_read(q, &others);
        if (r < 0)
                return r;

        list.items = pool_calloc(&list.pool, others.n_items + q->n, sizeof(JobEntry));

        FOREACH_ITEM (other, &others, items)
                list.items[list.n_items++] = entry_of(&other->record, other->host, 0);
        for (size_t i = 0; i < q->n; i++) {
                JobRecord record = job_to_record(q->jobs[i]);

                list.items[list.n_items] = entry_of(&record, NULL, job_queue_position(q, q->jobs[i]));
                list.items[list.n_items].cause = job_find_cause(&record, &list.pool);
                list.items[list.n_items++].partial = is_partial_rehearsal(&m->store, q->jobs[i]);
        }

        json = record_write_array(job_list_type(), &list);
        return manager_reply_json(message, json);
}

static int view_job(const JobStore *s, const char *id, JobView *ret) {
        const Job *j = job_queue_find(&s->queue, id);

        if (!j)
                return other_job(id, ret);

        job_view_build(j, s->dir, ret);

        ret->position = job_queue_position(&s->queue, j);
        return 0;
}

int manager_method_get_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_view_done) JobView view = {};
        _cleanup_json_ json_t *json = NULL;
        Manager *m = userdata;
        bool may_inspect;
        const char *id;
        int r;

        if (polkit_check_optional(m->polkit, message, POLKIT_INSPECT, manager_method_get_job, m, &may_inspect) == 0)
                return 1;

        r = manager_read_first(message, &id);
        if (r < 0)
                return r;

        r = view_job(&m->store, id, &view);
        if (r == -ENOENT)
                return no_such_job(id, error);
        if (r < 0)
                return r;

        job_view_add_snapshots(&view);

        job_view_add_account(&view, /* with_restricted= */ may_inspect);

        json = job_view_to_json(&view);
        return manager_reply_json(message, json);
}

/* Everybody may ask, since the answer has only commands that stand in the caller's own text. */
int manager_method_get_commands(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *json = NULL;
        const char *text;
        int r;

        r = manager_read_first(message, &text);
        if (r < 0)
                return r;
        if (strlen(text) > JOB_TEXT_MAX)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "The message is longer than %u bytes",
                                         JOB_TEXT_MAX);

        json = probe_failure_of(manager_sent_error(text) ?: PLAIN(text));
        return manager_reply_json(message, json);
}

int manager_method_get_changes(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_free_ char *text = NULL;
        Manager *m = userdata;
        const char *id;
        Job *j;
        int r;

        r = manager_ask_to_inspect(m, message, manager_method_get_changes, error);
        if (r != 0)
                return r;

        r = manager_read_first(message, &id);
        if (r < 0)
                return r;
        if (job_id_is_valid(id) && v0_is_job(m->store.dir, id))
                return sd_bus_reply_method_return(message, "s", "{}");
        r = manager_find_job(m, message, &j, error);
        if (r < 0)
                return r;
        text = job_changes(j, m->store.dir);
        return sd_bus_reply_method_return(message, "s", text);
}

int manager_method_get_history(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(history_done) History history = {};
        _cleanup_json_ json_t *list = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = manager_ask_to_inspect(userdata, message, manager_method_get_history, error);
        if (r != 0)
                return r;

        r = history_load(HISTORY_PATH, &history, &why);
        if (r < 0)
                return manager_fail(
                        error, -EIO, "%s", CAUSE(why, r),
                        advise("To fetch it from the other hosts, run", "%s", HISTORY_REPAIR(HISTORY_PATH)));

        r = history_list_changes(&history, &((Manager *) userdata)->store.queue, &list);
        if (r < 0)
                return r;

        return manager_reply_json(message, list);
}
