/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* In 0.1.0 each node of a job was a transaction of its own, with its log and its backup in JOBS-DIR/ID/1, /2, …; two
 * states had other names; and a schedule's request was a file beside the jobs. */

#include "v0-records.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "dhetcdd/job-steps.h"
#include "dhetcdd/job-view.h"
#include "disk/add-timer.h"

#define SCHEDULES_DIR DHETCD_STATE_DIR "/schedules"
#define FILE_SIZE_MAX (1024U * 1024U)

/* ---- jobs ---- */

/* Returns the record of a job of 0.1.0, else NULL. It has no "format", and no "recover", which 1.0.0 always writes,
 * unless 1.0.0 has written it again. */
static json_t *read_record(const char *jobs_dir, const char *id) {
        _cleanup_free_ char *path = format("%s/%s/job.json", jobs_dir, id), *first = format("%s/%s/1", jobs_dir, id),
                            *text = NULL;
        _cleanup_json_ json_t *record = NULL;

        if (read_file(path, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
                return NULL;
        record = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        if (!streq(json_get_string(record, "job"), id) || json_object_get(record, "format"))
                return NULL;
        if (json_object_get(record, "recover") && path_exists(first) <= 0)
                return NULL;
        return TAKE_PTR(record);
}

bool v0_is_job(const char *jobs_dir, const char *id) {
        _cleanup_json_ json_t *record = read_record(jobs_dir, id);

        return record != NULL;
}

static const char *present_state(const char *state) {
        if (streq(state, "committed"))
                return "succeeded";
        if (streq(state, "rejected"))
                return "refused";
        return state ?: "";
}

/* A job that 0.1.0 left open cannot be continued from its log. */
static void explain_open_job(JobView *view, const char *jobs_dir) {
        JobRecord *job = &view->record;
        JobState state = job_state_from_string(job->state);

        if (state == JOB_QUEUED) {
                job->state = job_state_to_string(JOB_CANCELED);
                job_view_take_problem(view,
                                      error_new("dhetcd 0.1.0 queued it, and it never started",
                                                advise("The job can then be requested again. To remove its record, run",
                                                       "rm -r %s/%s", jobs_dir, job->order.job)));
        } else if (state == JOB_RUNNING || state == JOB_STUCK) {
                job->state = job_state_to_string(JOB_STUCK);
                job_view_take_problem(
                        view,
                        error_new("dhetcd 0.1.0 left it unfinished (%s), and only that release can end it", job->text,
                                  advise("Install 0.1.0 on all its hosts, and run", "dhetcd settle %s", job->order.job),
                                  advise_text("Then upgrade again")));
        }
}

/* 0.1.0 logged the undo of each step. The steps of the second node are named STEP-2, as today. */
static void add_steps(JobView *view, const TxnRecords *records, unsigned node) {
        _cleanup_free_ TxnRecord *forward = xcalloc(records->n_items + 1, sizeof(TxnRecord));
        size_t first = view->n_steps, n = 0;

        FOREACH_ITEM (record, records, items)
                if (record->type != TXN_RECORD_UNDO)
                        forward[n++] = *record;

        job_view_add_steps(view, /* kind= */ NULL, &(TxnRecords){ .items = forward, .n_items = n });

        for (size_t i = first; node > 1 && i < view->n_steps; i++)
                view->steps[i].step = pool_format(&view->pool, "%s-%u", view->steps[i].step, node);
}

static void add_backup(JobView *view, const TxnRecords *records, const char *dir) {
        const char *path = pool_format(&view->pool, "%s/etcd.snapshot", dir);
        BackupNote *backup;
        JobNotes notes;

        job_read_notes(records, &view->pool, &notes);
        if (!notes.backup || path_exists(path) <= 0)
                return;

        backup = view->backups + view->n_backups++;
        *backup = *notes.backup;
        backup->path = path;
        FOREACH_ITEM (record, records, items)
                if (streq(record->key, "backup"))
                        backup->usec = (uint64_t) record->time;
        view->notes.backup = backup;
}

static void add_transaction(JobView *view, const char *jobs_dir, const char *id, unsigned node) {
        _cleanup_free_ char *dir = format("%s/%s/%u", jobs_dir, id, node);
        _cleanup_free_ Error *why = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        int r;

        r = txn_log_read(dir, &records, NULL, &why);
        if (r < 0) {
                view->unreadable = pool_strdup(&view->pool, error_text(why, r));
                return;
        }
        if (txn_reason_of(records))
                view->reason = pool_strdup(&view->pool, txn_reason_of(records)->text);

        add_steps(view, records, node);

        add_backup(view, records, dir);
}

/* Returns the job's record as this release would write it. */
static int convert_record(const char *jobs_dir, const char *id, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *json = read_record(jobs_dir, id);
        _cleanup_(job_record_done) JobRecord record = {};
        _cleanup_(job_freep) Job *j = NULL;
        int r;

        r = job_record_read(json, &record, reterr);
        if (r < 0)
                return r;

        record.state = present_state(record.state);
        r = job_from_record(&record, &j, reterr);
        if (r < 0)
                return r;

        if (!j->record.order.user)
                j->record.order.user = pool_take(&j->pool, user_name((uint32_t) j->record.order.uid));
        *ret = job_to_json(j);
        return 0;
}

int v0_job_view(const char *jobs_dir, const char *id, JobView *ret) {
        _cleanup_json_ json_t *record = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = convert_record(jobs_dir, id, &record, &why);
        if (r < 0) {
                (void) fail_prefix(&why, r, "%s/%s/job.json", jobs_dir, id);
                job_view_unreadable(id, jobs_dir, CAUSE(why, r), ret);
                return 0;
        }

        r = job_view_read(record, ret, NULL);
        if (r < 0)
                return r;

        ret->release = "0.1.0";
        ret->backups = pool_calloc(&ret->pool, JOB_NODES_MAX, sizeof(BackupNote));

        for (unsigned node = 1; node <= strv_length(ret->record.order.nodes); node++)
                add_transaction(ret, jobs_dir, id, node);
        explain_open_job(ret, jobs_dir);
        return 0;
}

int v0_resolve_backup(const char *jobs_dir, JobOptions *options, Error **reterr) {
        const char *id = options->backup;
        _cleanup_(job_view_done) JobView view = {};
        int r;

        if (!job_id_is_valid(id) || !v0_is_job(jobs_dir, id))
                return 0;

        r = v0_job_view(jobs_dir, id, &view);
        if (r < 0)
                return r;
        if (!view.notes.backup)
                return fail(reterr, -EINVAL, "No backup of job %s is known", id,
                            advise("To list the backups, run", "dhetcd backup --list"));

        job_options_set(options, "from-snapshot", json_string(view.notes.backup->path));
        return 0;
}

/* ---- schedules ---- */

/* Returns whether the node has a schedule whose drop-in is the one that 0.1.0 wrote for it. */
static bool read_schedule(const char *node, Pool **pool, ScheduleEntry *ret) {
        _cleanup_free_ char *path = format(SCHEDULES_DIR "/%s.json", node),
                            *dropin = add_timer_path(ADD_TIMERS_DIR, node), *text = NULL, *expected = NULL;
        json_t *record = NULL;

        if (json_file_read(path, &record, NULL) < 0 || !pool_take_json(pool, record))
                return false;
        if (record_read(schedule_entry_type(), record, pool, ret, NULL) < 0 || !streq(ret->schedule.nodes[0], node))
                return false;
        if (read_file(dropin, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
                return false;

        expected = format("dhetcd schedule.\n[Timer]\nOnCalendar=\nOnCalendar=%s\n", ret->schedule.on);
        return strstr(text, expected);
}

void v0_complete_schedules(ScheduleList *schedules) {
        FOREACH_ITEM (entry, schedules, items) {
                ScheduleEntry old;
                JobOptions *options = &old.schedule.options;

                if (!entry->unreadable || !read_schedule(entry->schedule.nodes[0], &schedules->pool, &old))
                        continue;

                if (streq(json_get_string(options->json, "policy"), "keep") && strv_length(old.schedule.nodes) > 1) {
                        entry->damage = NULL;
                        entry->unreadable = "A job adds all its nodes or none, so the policy \"keep\" needs one job "
                                            "for each node. Schedule one node at a time";
                        continue;
                }
                job_options_remove(options, "policy");

                /* 0.1.0 tried a schedule at each of its dates until it had succeeded. */
                job_options_set(options, "retry", json_true());
                old.since_usec = entry->since_usec;
                old.last = entry->last;
                *entry = old;
        }
}
