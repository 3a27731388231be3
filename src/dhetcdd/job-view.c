/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-view.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "job-steps.h"

/* ---- the members before and after ---- */

static json_t *read_job_plan(const char *dir) {
        _cleanup_free_ char *path = format("%s/plan.json", dir);
        json_t *plan = NULL;

        return json_file_read(path, &plan, NULL) >= 0 ? plan : NULL;
}

/* A job that adds nodes has their member IDs in its plan, too. */
static bool was_member(const Job *j, const json_t *host) {
        return json_get_integer(host, "member_id", 0) != 0 &&
               !(j->kind->adds && strv_contains(j->nodes, json_get_string(host, "address")));
}

static json_t *membership_of(const Job *j, const json_t *host, const json_t *members) {
        if (j->kind->rehearses)
                return json_boolean(was_member(j, host));
        if (j->state == JOB_SUCCEEDED && members)
                return json_boolean(json_has_string(members, json_get_string(host, "address")));
        return j->state == JOB_REFUSED || j->state == JOB_CANCELED || j->state == JOB_ROLLED_BACK
                       ? json_boolean(was_member(j, host))
                       : json_null();
}

static json_t *hosts_to_json(const Job *j, const json_t *plan, const json_t *members) {
        json_t *list = json_array(), *host;
        size_t i;

        json_array_foreach (json_object_get(plan, "hosts"), i, host)
                (void) json_array_append_new(
                        list, json_pack("{ss? ss? ss? sb so}", "address", json_get_string(host, "address"), "hostname",
                                        json_get_string(host, "hostname"), "name", json_get_string(host, "name"),
                                        "before", (int) was_member(j, host), "after", membership_of(j, host, members)));
        return list;
}

/* ---- the whole ---- */

json_t *job_view(const Job *j, const char *jobs_dir) {
        _cleanup_free_ char *unit = job_unit_name(j), *dir = job_dir(j, jobs_dir), *reason = NULL, *error = NULL,
                            *unreadable = NULL;
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        _cleanup_json_ json_t *plan = NULL, *more = NULL, *view = job_to_json(j);
        TxnState state;
        int r;

        if (!unit || !dir || !view)
                return NULL;
        (void) (txn_log_read(dir, &records, NULL, NULL) < 0); /* then there are no steps */
        r = job_log_state(j, jobs_dir, &state, &reason, &error);
        plan = read_job_plan(dir);
        (void) (job_check_records(j, jobs_dir, &unreadable) < 0);
        more = json_pack("{s:s, s:s*, s:s?, s:o, s:O?, s:s?, s:o, s:O?, s:O?, s:O?}", "unit", unit, "unreadable",
                         unreadable, "reason", r < 0 ? error_text(error, r) : reason, "steps", job_steps(records),
                         "backup", txn_noted(records, "backup"), "cluster_id", json_get_string(plan, "cluster_id"),
                         "hosts", hosts_to_json(j, plan, txn_noted(records, "members")), "left",
                         txn_noted(records, "left"), "restarts", txn_noted(records, "restarts"), "voters",
                         txn_noted(records, JOB_VOTER_HISTORY_NOTE));
        return more && json_object_update(view, more) >= 0 ? TAKE_PTR(view) : NULL;
}

json_t *job_view_unreadable(const char *id, const char *parent, const char *why) {
        _cleanup_free_ char *dir = format("%s/%s", parent, id), *text = text_limit(why, JOB_TEXT_MAX, true);
        struct stat st = {};
        json_int_t changed;

        if (!dir || !text)
                return NULL;
        (void) lstat(dir, &st);
        changed = (json_int_t) st.st_mtim.tv_sec * (json_int_t) USEC_PER_SEC;
        return json_pack("{ss s[] s{} sI sI ss so ss s[] s[] sn}", "job", id, "nodes", "options", "queued_usec",
                         changed, "ended_usec", (json_int_t) 0, "state", "unreadable", "text",
                         json_sprintf("%s. Its files are kept in %s", text, dir), "unreadable", text, "steps", "hosts",
                         "backup");
}

char *job_changes(const Job *j, const char *jobs_dir) {
        _cleanup_free_ char *path = format("%s/%s/" DHETCD_CHANGES_FILE, jobs_dir, j->id);
        _cleanup_json_ json_t *changes = NULL;

        if (j->state != JOB_SUCCEEDED || json_file_read(path, &changes, NULL) < 0)
                return strdup("{}");
        return json_to_text(changes, JSON_COMPACT);
}
