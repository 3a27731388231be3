/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job.h"

#include <fcntl.h>

#include "basic/error.h"
#include "basic/failpoint.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "kinds/kinds.h"

DEFINE_RECORD(JobAudit, job_audit,
        FIELD_RECORD(requested_by, requester),
        FIELD_RECORD(taken_over_by, requester),
        FIELD_RECORD(own_end, recorded_end),
        FIELD_LIST(rollbacks, job_rollback, .empty = EMPTY_OMIT));

Job *job_free(Job *j) {
        if (!j)
                return NULL;
        strv_free(j->nodes);
        strv_free(j->units);
        job_options_done(&j->options);
        job_audit_done(&j->audit);
        free(j->problem);
        free(j->user);
        free(j->text);
        free(j->text_prefix);
        free(j->repeated_by);
        free(j->not_repeated);
        free(j->taken_over_from);
        free(j->why_revert);
        free(j->stuck_text);
        free(j->without);
        free(j);
        return NULL;
}

int job_new(const JobKind *kind, char *const *nodes, const JobOptions *options, uint32_t uid, Job **ret) {
        _cleanup_(job_freep) Job *j = xcalloc(1, sizeof(Job));
        int r;

        r = job_random_id(j->id);
        if (r < 0)
                return r;

        j->kind = kind;
        j->nodes = strv_copy(nodes);
        j->uid = uid;
        j->user = user_name(uid);
        j->options = job_options_copy(options);
        j->queued_usec = now_real();
        *ret = TAKE_PTR(j);
        return 0;
}

void job_set_text(Job *j, const char *text) {
        char *copy = text_make_valid(text_limit(text, JOB_TEXT_MAX, /* printable= */ false));

        free(j->text);
        j->text = copy;
}

void job_set_problem(Job *j, const Error *result) {
        free(j->problem);
        j->problem = error_limit(result, JOB_TEXT_MAX);
}

/* Stores a copy, so `audit` may point into the present one. */
static int set_audit(Job *j, const JobAudit *audit) {
        _cleanup_json_ json_t *json = job_audit_write(audit);
        JobAudit copy;
        int r;

        r = job_audit_read(json, &copy, NULL);
        if (r < 0)
                return r;

        job_audit_done(&j->audit);
        j->audit = copy;
        return 0;
}

void job_list_units(const JobKind *kind, char *const *nodes, const Requester *by, char ***units) {
        STRV_FOREACH (node, job_adds_members(kind) ? nodes : NULL) {
                _cleanup_free_ char *unit = format("dhetcd-add@%s.service", *node);

                strv_append_once(units, unit);
        }

        if (!by->unit || strncmp(by->unit, "dhetcd-", strlen("dhetcd-")) != 0)
                return;

        if (job_adds_members(kind) && strchr(by->unit, '@')) { /* A timer's instance may be a host name. */
                _cleanup_free_ char *unit = format("dhetcd-add%s", strchr(by->unit, '@'));

                strv_append_once(units, unit);
        }
        strv_append_once(units, by->unit);
}

int job_set_requester(Job *j, const Requester *by) {
        job_list_units(j->kind, j->nodes, by, &j->units);

        return set_audit(j,
                         &(JobAudit){ .requested_by = &(Requester){ by->user, by->unit, j->options.request_reason } });
}

/* Keeps the first `n` rollbacks, as far as there is room, and appends one. */
static int set_last_rollback(Job *j, JobAudit audit, size_t n, const JobRollback *last) {
        JobRollback list[JOB_ROLLBACKS_MAX];
        size_t count = 0;

        for (size_t i = n < JOB_ROLLBACKS_MAX ? 0 : n + 1 - JOB_ROLLBACKS_MAX; i < n; i++)
                list[count++] = audit.rollbacks[i];
        list[count++] = *last;

        audit.rollbacks = list;
        audit.n_rollbacks = count;
        return set_audit(j, &audit);
}

int job_add_rollback(Job *j, const Requester *by, bool force) {
        RecordedEnd own = { .state = job_state_to_string(j->state), .text = j->text, .ended_usec = j->ended_usec };
        JobRollback rollback = { .requested_by = *by, .force = force, .queued_usec = now_real() };
        JobAudit audit = j->audit;

        if (!audit.own_end)
                audit.own_end = &own;
        return set_last_rollback(j, audit, audit.n_rollbacks, &rollback);
}

int job_close_rollback(Job *j, JobState state, const char *text) {
        _cleanup_free_ char *limited = NULL;
        size_t n = j->audit.n_rollbacks;
        JobRollback last;

        if (n == 0 || j->audit.rollbacks[n - 1].end.state)
                return 0;

        limited = text_limit(text, JOB_TEXT_MAX, /* printable= */ true);

        last = j->audit.rollbacks[n - 1];
        last.end = (RecordedEnd){ .state = job_state_to_string(state), .text = limited, .ended_usec = now_real() };
        return set_last_rollback(j, j->audit, n - 1, &last);
}

JobRecord job_to_record(const Job *j) {
        return (JobRecord){
                .order.job = j->id,
                .order.kind = j->kind->name,
                .order.nodes = j->nodes,
                .order.units = j->units,
                .order.options = j->options,
                .order.uid = j->uid,
                .order.user = j->user,
                .order.requested_by = j->audit.requested_by,
                .order.queued_usec = j->queued_usec,
                .ended_usec = j->ended_usec,
                .state = job_state_to_string(j->state),
                .text = j->text ?: "",
                .text_prefix = job_state_is_open(j->state) ? NULL : j->text_prefix,
                .cancel = j->cancel,
                .spare_installer = j->spare_installer,
                .stopped = j->stopped,
                .repeated_by = j->repeated_by,
                .not_repeated = j->not_repeated,
                .taken_over_from = j->taken_over_from,
                .revert = j->revert,
                .why_revert = j->why_revert,
                .stuck_text = j->stuck_text,
                .recover = j->recover,
                .without = j->without,
                .taken_over_by = j->audit.taken_over_by,
                .own_end = j->audit.own_end,
                .rollbacks = j->audit.rollbacks,
                .n_rollbacks = j->audit.n_rollbacks,
                .problem = job_state_is_open(j->state) ? NULL : j->problem,
        };
}

json_t *job_to_json(const Job *j) {
        JobRecord record = job_to_record(j);

        return job_record_write(&record);
}

bool job_nodes_are_valid(char *const *nodes) {
        STRV_FOREACH (node, nodes)
                if (address_check(*node) < 0)
                        return false;
        return strv_length(nodes) >= 1 && strv_length(nodes) <= JOB_NODES_MAX;
}

int job_from_record(const JobRecord *record, Job **ret, Error **reterr) {
        _cleanup_(job_freep) Job *j = xcalloc(1, sizeof(Job));
        const JobOrder *order = &record->order;
        const JobAudit audit = {
                .requested_by = order->requested_by,
                .taken_over_by = record->taken_over_by,
                .own_end = record->own_end,
                .rollbacks = record->rollbacks,
                .n_rollbacks = record->n_rollbacks,
        };

        j->state = job_state_from_string(record->state);
        j->kind = job_kind_from_string(order->kind);
        if (!j->kind)
                return fail(reterr, -EBADMSG, "its kind is unknown to this version of dhetcd");
        if (!job_id_is_valid(order->job) || !order->options.json || j->state < 0)
                return fail(reterr, -EBADMSG, "it lacks a job ID, a state or options");
        if (!job_nodes_are_valid(order->nodes))
                return fail(reterr, -EBADMSG, "its nodes are not a list of 1 to %u addresses", JOB_NODES_MAX);

        memcpy(j->id, order->job, sizeof(j->id));
        j->nodes = strv_copy(order->nodes);
        j->uid = order->uid < 0 ? 0 : (uint32_t) order->uid;
        j->queued_usec = order->queued_usec;
        j->ended_usec = record->ended_usec;
        j->cancel = record->cancel;
        j->spare_installer = record->spare_installer;
        j->stopped = record->stopped;
        j->revert = record->revert;
        j->recover = record->recover;
        j->options = job_options_copy(&order->options);
        job_set_text(j, record->text ?: "");
        j->user = copy_or_null(order->user);
        j->repeated_by = copy_or_null(record->repeated_by);
        j->not_repeated = copy_or_null(record->not_repeated);
        j->taken_over_from = copy_or_null(record->taken_over_from);
        j->without = copy_or_null(record->without);
        j->why_revert = copy_or_null(record->why_revert);
        j->text_prefix = copy_or_null(record->text_prefix);
        j->stuck_text = copy_or_null(record->stuck_text);
        if (set_audit(j, &audit) < 0)
                return -EILSEQ;
        STRV_FOREACH (unit, order->units)
                strv_append(&j->units, *unit);
        if (record->problem)
                job_set_problem(j, record->problem);

        *ret = TAKE_PTR(j);
        return 0;
}

int job_from_json(const json_t *v, Job **ret, Error **reterr) {
        _cleanup_(job_record_done) JobRecord record = {};
        int r;

        r = job_record_read(v, &record, reterr);
        if (r < 0)
                return r;

        return job_from_record(&record, ret, reterr);
}

/* The marker is created before the job is written, and removed after the job has ended. */
static int mark_open(const Job *j, const char *dir, bool open) {
        _cleanup_free_ char *path = format("%s/open", dir);
        int r;

        if (open != (job_state_is_open(j->state) || j->state == JOB_STUCK))
                return 0;
        if (!open)
                return unlink_durable(path);
        r = path_exists(path);
        return r != 0 ? r : write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1);
}

int job_save(const Job *j, const char *jobs_dir, Error **reterr) {
        _cleanup_free_ char *dir = format("%s/%s", jobs_dir, j->id), *path = format("%s/%s/job.json", jobs_dir, j->id);
        _cleanup_json_ json_t *v = job_to_json(j);
        int r;

        r = mkdir_durable(dir, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", dir, strerror(-r));
        FAILPOINT("manager", job_state_to_string(j->state), "before-save");
        r = mark_open(j, dir, true);
        if (r >= 0)
                FAILPOINT("manager", job_state_to_string(j->state), "marked");
        if (r >= 0)
                r = json_file_write(path, v, NULL);
        if (r >= 0)
                FAILPOINT("manager", job_state_to_string(j->state), "written");
        if (r >= 0)
                r = mark_open(j, dir, false);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        FAILPOINT("manager", job_state_to_string(j->state), "after-save");
        return 0;
}

int job_unmark(const Job *j, const char *jobs_dir) {
        _cleanup_free_ char *dir = format("%s/%s", jobs_dir, j->id);

        return mark_open(j, dir, false);
}

/* The record last: what a crash or a failure leaves is still the job that it was, and removed the next time. */
int job_remove(const char *jobs_dir, const char *id) {
        _cleanup_free_ char *path = format("%s/%s", jobs_dir, id);
        _cleanup_(closedirp) DIR *dir = NULL;
        struct dirent *entry;

        dir = opendir(path);
        if (!dir)
                return errno == ENOENT ? 0 : -errno;
        while ((errno = 0, entry = readdir(dir))) {
                _cleanup_free_ char *part = format("%s/%s", path, entry->d_name);
                int r;

                if (streq(entry->d_name, ".") || streq(entry->d_name, "..") || streq(entry->d_name, "job.json"))
                        continue;
                r = remove_tree(part);
                if (r < 0)
                        return r;
        }
        return errno > 0 ? -errno : remove_tree(path);
}

/* The record first: it must not be run after all. */
int job_remove_refused(const char *jobs_dir, const char *id) {
        _cleanup_free_ char *path = format("%s/%s", jobs_dir, id), *record = format("%s/%s/job.json", jobs_dir, id);

        (void) (unlink_durable(record) < 0); /* If this fails, so does remove_tree(). */
        return remove_tree(path);
}

/* Whether a file of that name is written before job.json, by job_save() or by a takeover. */
static bool precedes_record(const char *name) {
        return streq(name, "open") || streq(name, "plan.json") || streq(name, "trust.pem") || strstr(name, ".dhetcd-");
}

int job_remove_untaken(const char *jobs_dir, const char *id) {
        _cleanup_free_ char *dir = format("%s/%s", jobs_dir, id);
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0)
                return -errno;
        r = list_directory(fd, SIZE_MAX, &names);
        if (r < 0)
                return r;
        STRV_FOREACH (name, names)
                if (!precedes_record(*name))
                        return 0;
        r = job_remove(jobs_dir, id);
        if (r < 0)
                return r;
        return 1;
}

#if DHETCD_FAILPOINTS
void job_failpoints(FILE *out) {
        static const char *const points[] = { "before-save", "marked", "written", "after-save", NULL };

        for (JobState i = 0; i < _JOB_STATE_MAX; i++)
                for (const char *const *p = points; *p; p++)
                        fprintf(out, "manager.%s.%s\n", job_state_to_string(i), *p);
}
#endif

int job_load(const char *jobs_dir, const char *id, Job **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/%s/job.json", jobs_dir, id);
        _cleanup_(job_freep) Job *j = NULL;
        _cleanup_json_ json_t *v = NULL;
        int r = json_file_read(path, &v, reterr);

        if (r == -ENOENT)
                return fail(reterr, r, "%s is missing", path);
        if (r < 0)
                return r;
        r = job_from_json(v, &j, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);
        if (!streq(j->id, id))
                return fail(reterr, -EBADMSG, "%s belongs to job %s", path, j->id);
        *ret = TAKE_PTR(j);
        return 0;
}

int job_check_records(const Job *j, const char *jobs_dir, Error **reterr) {
        static const char *const names[] = { "plan.json", DHETCD_CHANGES_FILE, JOB_LOST_HOSTS_FILE };
        _cleanup_free_ char *dir = job_dir(j, jobs_dir);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;

        for (size_t i = 0; i < ELEMENTSOF(names); i++) {
                _cleanup_free_ char *path = format("%s/%s", dir, names[i]);
                _cleanup_json_ json_t *v = NULL;
                int r = json_file_read(path, &v, reterr);

                if (r < 0 && r != -ENOENT)
                        return r;
        }
        return txn_log_read(dir, &records, NULL, reterr);
}

char *job_dir(const Job *j, const char *jobs_dir) {
        return format("%s/%s", jobs_dir, j->id);
}

int job_log_state(const Job *j, const char *jobs_dir, TxnState *ret, Error **ret_reason, Error **reterr) {
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        const Error *why, *advice;
        int r;

        r = job_read_log(j, jobs_dir, &records, reterr);
        if (r < 0)
                return r;
        why = txn_reason_of(records);
        advice = txn_advice_of(records);
        if (ret_reason)
                *ret_reason = why && advice ? error_new("%s. %s", why, advice) : error_copy(why);
        *ret = txn_state_of(records);
        return 0;
}

char *job_unit_name(const Job *j) {
        return format(DHETCD_JOB_UNIT, j->id);
}

int job_read_log(const Job *j, const char *jobs_dir, TxnRecords **ret, Error **reterr) {
        _cleanup_free_ char *dir = job_dir(j, jobs_dir);

        return txn_log_read(dir, ret, NULL, reterr);
}
