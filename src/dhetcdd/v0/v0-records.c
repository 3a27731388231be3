/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* In 0.1.0 each node of a job was a transaction of its own, with its log and its backup in JOBS-DIR/ID/1, /2, …; two
 * states had other names; and a schedule's request was a file beside the jobs. */

#include "v0.h"

#include "basic/error.h"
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

        if (!path || !first || read_file(path, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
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
static int explain_open_job(Job *j, const char *jobs_dir) {
        _cleanup_free_ char *text = NULL;

        if (j->state == JOB_QUEUED) {
                j->state = JOB_CANCELED;
                text = format("dhetcd 0.1.0 queued it, and it never started. Request it again, and remove its record: "
                              "rm -r %s/%s",
                              jobs_dir, j->id);
        } else if (j->state == JOB_RUNNING || j->state == JOB_STUCK) {
                j->state = JOB_STUCK;
                text = format("dhetcd 0.1.0 left it unfinished (%s), and only that release can end it. Install 0.1.0 "
                              "on all its hosts, run \"dhetcd settle %s\", then upgrade again",
                              j->text, j->id);
        } else
                return 0;
        if (!text)
                return -ENOMEM;
        return job_set_text(j, text);
}

/* 0.1.0 logged the undo of each step. The steps of the second node are named STEP-2, as today. */
static int add_steps(json_t *view, const TxnRecords *records, unsigned node) {
        _cleanup_free_ TxnRecord *forward = calloc(records->n_items + 1, sizeof(TxnRecord));
        _cleanup_json_ json_t *steps = NULL;
        json_t *step;
        size_t i, n = 0;

        if (!forward)
                return -ENOMEM;
        FOREACH_ITEM (record, records, items)
                if (!streq(record->type, "undo"))
                        forward[n++] = *record;
        steps = job_steps(&(TxnRecords){ .items = forward, .n_items = n });
        json_array_foreach (steps, i, step)
                if (node > 1 &&
                    json_object_set_new(step, "step", json_sprintf("%s-%u", json_get_string(step, "step"), node)) < 0)
                        return -ENOMEM;
        return json_array_extend(json_object_get(view, "steps"), steps) < 0 ? -ENOMEM : 0;
}

static int add_backup(json_t *view, const TxnRecords *records, const char *dir) {
        _cleanup_free_ char *path = format("%s/etcd.snapshot", dir);

        if (!path)
                return -ENOMEM;
        if (path_exists(path) <= 0)
                return 0;
        FOREACH_ITEM (record, records, items) {
                json_t *backup = (json_t *) record->value;

                if (!json_is_object(backup) || backup != txn_noted(records, "backup"))
                        continue;
                if (json_object_set_new(backup, "path", json_string(path)) < 0 ||
                    json_object_set_new(backup, "usec", json_integer(record->time)) < 0 ||
                    json_object_set(view, "backup", backup) < 0 ||
                    json_array_append(json_object_get(view, "backups"), backup) < 0)
                        return -ENOMEM;
        }
        return 0;
}

static int add_transaction(json_t *view, const char *jobs_dir, const char *id, unsigned node) {
        _cleanup_free_ char *dir = format("%s/%s/%u", jobs_dir, id, node), *why = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        int r;

        if (!dir)
                return -ENOMEM;
        r = txn_log_read(dir, &records, NULL, &why);
        if (r < 0)
                return json_object_set_new(view, "unreadable", json_string(error_text(why, r))) < 0 ? -ENOMEM : 0;
        if (txn_reason_of(records) && json_object_set_new(view, "reason", json_string(txn_reason_of(records))) < 0)
                return -ENOMEM;
        r = add_steps(view, records, node);
        if (r < 0)
                return r;
        return add_backup(view, records, dir);
}

json_t *v0_job_view(const char *jobs_dir, const char *id) {
        _cleanup_json_ json_t *record = read_record(jobs_dir, id), *view = NULL;
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_free_ char *why = NULL;
        int r;

        if (json_object_set_new(record, "state", json_string(present_state(json_get_string(record, "state")))) < 0)
                return NULL;
        r = job_from_json(record, &j, &why);
        if (r < 0) {
                (void) fail_prefix(&why, r, "%s/%s/job.json", jobs_dir, id);
                return job_view_unreadable(id, jobs_dir, error_text(why, r));
        }
        if (explain_open_job(j, jobs_dir) < 0)
                return NULL;
        if (!j->user)
                j->user = user_name(j->uid);

        view = job_to_json(j);
        if (json_object_update_new(view,
                                   json_pack("{ss sn s[] sn s[] sn s[] si}", "release", "0.1.0", "reason", "steps",
                                             "backup", "backups", "cluster_id", "hosts", "position", 0)) < 0)
                return NULL;
        for (unsigned node = 1; node <= strv_length(j->nodes); node++)
                if (add_transaction(view, jobs_dir, id, node) < 0)
                        return NULL;
        return TAKE_PTR(view);
}

int v0_resolve_backup(const char *jobs_dir, json_t *options, char **reterr) {
        const char *id = json_get_string(options, "from-snapshot");
        _cleanup_json_ json_t *view = NULL;
        json_t *path;

        if (!job_id_is_valid(id) || !v0_is_job(jobs_dir, id))
                return 0;
        view = v0_job_view(jobs_dir, id);
        if (!view)
                return -ENOMEM;
        path = json_object_get(json_object_get(view, "backup"), "path");
        if (!path)
                return fail(reterr, -EINVAL, "No backup of job %s is known; see: dhetcd backup --list", id);
        return json_object_set(options, "from-snapshot", path) < 0 ? -ENOMEM : 0;
}

/* ---- requests ---- */

int v0_take_policy(json_t *options, size_t n_nodes, char **reterr) {
        if (streq(json_get_string(options, "policy"), "keep") && n_nodes > 1)
                return fail(reterr, -EINVAL,
                            "A job adds all its nodes or none, so the policy \"keep\" needs one job for each node. "
                            "Name one node at a time, or omit the policy");
        (void) json_object_del(options, "policy");
        return 0;
}

/* Returns the record of a schedule whose drop-in is the one that 0.1.0 wrote for it, else NULL. */
static json_t *read_schedule(const char *node) {
        _cleanup_free_ char *path = format(SCHEDULES_DIR "/%s.json", node),
                            *dropin = add_timer_path(ADD_TIMERS_DIR, node), *text = NULL, *expected = NULL;
        _cleanup_json_ json_t *record = NULL;

        if (json_file_read(path, &record, NULL) < 0 || !dropin ||
            read_file(dropin, FILE_SIZE_MAX, /* follow= */ false, &text, NULL) < 0)
                return NULL;
        if (!streq(json_string_value(json_array_get(json_object_get(record, "nodes"), 0)), node) ||
            !json_get_string(record, "on") || !json_get_string(record, "until") ||
            !json_is_object(json_object_get(record, "options")))
                return NULL;
        expected = format("dhetcd schedule.\n[Timer]\nOnCalendar=\nOnCalendar=%s\n", json_get_string(record, "on"));
        if (!expected || !strstr(text, expected))
                return NULL;
        return TAKE_PTR(record);
}

int v0_complete_schedules(json_t *schedules) {
        json_t *entry;
        size_t i;

        json_array_foreach (schedules, i, entry) {
                _cleanup_json_ json_t *record = NULL;
                _cleanup_free_ char *why = NULL;
                json_t *options;

                if (!json_get_string(entry, "unreadable"))
                        continue;
                record = read_schedule(json_string_value(json_array_get(json_object_get(entry, "nodes"), 0)));
                if (!record)
                        continue;
                options = json_object_get(record, "options");
                if (v0_take_policy(options, json_array_size(json_object_get(record, "nodes")), &why) < 0) {
                        if (json_object_set_new(entry, "unreadable", json_string(why)) < 0)
                                return -ENOMEM;
                        continue;
                }
                /* 0.1.0 tried a schedule at each of its dates until it had succeeded. */
                if (json_object_set_new(options, "retry", json_true()) < 0 || json_array_set(schedules, i, record) < 0)
                        return -ENOMEM;
        }
        return 0;
}
