/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job.h"

#include <fcntl.h>
#include <fnmatch.h>

#include "basic/error.h"
#include "basic/failpoint.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "kinds/kinds.h"

Job *job_free(Job *j) {
        if (!j)
                return NULL;
        free((char *) j->record.text);
        free((Error *) j->record.problem);
        pool_free(j->pool);
        free(j);
        return NULL;
}

static Job *make_job(const JobKind *kind, const char *id, JobState state, const JobRecord *record) {
        Job *j = xcalloc(1, sizeof(Job));
        JobRecord pooled = *record;

        j->kind = kind;
        j->state = state;
        memcpy(j->id, id, sizeof(j->id));

        pooled.text = NULL;
        pooled.problem = NULL;
        record_copy(job_record_type(), &pooled, &j->pool, &j->record);
        job_set_text(j, record->text ?: "");
        job_set_problem(j, record->problem);
        return j;
}

int job_new(const JobKind *kind, char *const *nodes, const JobOptions *options, uint32_t uid, Job **ret) {
        _cleanup_free_ char *user = user_name(uid);
        const JobOrder order = {
                .nodes = nodes, .options = *options, .uid = uid, .user = user, .queued_usec = now_real()
        };
        char id[JOB_ID_DIGITS + 1];
        int r;

        r = job_random_id(id);
        if (r < 0)
                return r;

        *ret = make_job(kind, id, JOB_QUEUED, &(JobRecord){ .order = order });
        return 0;
}

void job_set_text(Job *j, const char *text) {
        char *copy = text_make_valid(text_limit(text, JOB_TEXT_MAX, /* printable= */ false));

        free((char *) j->record.text);
        j->record.text = copy;
}

void job_set_problem(Job *j, const Error *result) {
        free((Error *) j->record.problem);
        j->record.problem = error_limit(result, JOB_TEXT_MAX);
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

void job_add_units(Job *j, char *const *units) {
        char **all = NULL; /* An empty list is omitted from job.json. */

        STRV_FOREACH (unit, j->record.order.units)
                strv_append(&all, *unit);
        STRV_FOREACH (unit, units)
                strv_append_once(&all, *unit);
        j->record.order.units = pool_take_strv(&j->pool, all);
}

void job_add_requesting_unit(Job *j, const char *unit) {
        char **all;

        if (!unit || (fnmatch("dhetcd-add@*.service", unit, FNM_PATHNAME) != 0 &&
                      fnmatch("dhetcd-scheduled@*.service", unit, FNM_PATHNAME) != 0))
                return;

        all = strv_copy(j->record.requesting_units);
        strv_append_once(&all, unit);
        j->record.requesting_units = pool_take_strv(&j->pool, all);
}

void job_set_requester(Job *j, const Requester *by) {
        Requester *copy = pool_calloc(&j->pool, 1, sizeof(Requester));
        JobOrder *order = &j->record.order;
        _cleanup_strv_ char **units = NULL;

        job_list_units(j->kind, order->nodes, by, &units);
        job_add_units(j, units);

        record_copy(requester_type(), by, &j->pool, copy);
        copy->reason = pool_strdup(&j->pool, order->options.request_reason);
        order->requested_by = copy;
}

void job_add_rollback(Job *j, const Requester *by, bool force) {
        const JobRollback rollback = { .requested_by = *by, .force = force, .queued_usec = now_real() };
        JobRecord *record = &j->record;
        size_t kept = record->n_rollbacks < JOB_ROLLBACKS_MAX ? record->n_rollbacks : JOB_ROLLBACKS_MAX - 1;
        JobRollback *list = pool_calloc(&j->pool, kept + 1, sizeof(JobRollback));

        if (!record->own_end) {
                RecordedEnd *own = pool_calloc(&j->pool, 1, sizeof(RecordedEnd));

                *own = (RecordedEnd){ job_state_to_string(j->state), pool_strdup(&j->pool, record->text),
                                      record->ended_usec };
                record->own_end = own;
        }

        for (size_t i = 0; i < kept; i++)
                list[i] = record->rollbacks[record->n_rollbacks - kept + i];
        record_copy(job_rollback_type(), &rollback, &j->pool, list + kept);
        record->rollbacks = list;
        record->n_rollbacks = kept + 1;
}

void job_close_rollback(Job *j, JobState state, const char *text) {
        JobRollback *list = (JobRollback *) j->record.rollbacks;
        size_t n = j->record.n_rollbacks;

        if (n == 0 || list[n - 1].end.state)
                return;

        text = pool_take(&j->pool, text_limit(text, JOB_TEXT_MAX, /* printable= */ true));
        list[n - 1].end = (RecordedEnd){ .state = job_state_to_string(state), .text = text, .ended_usec = now_real() };
}

JobRecord job_to_record(const Job *j) {
        JobRecord record = j->record;

        record.order.job = j->id;
        record.order.kind = j->kind->name;
        record.state = job_state_to_string(j->state);
        if (job_state_is_open(j->state)) {
                record.text_prefix = NULL;
                record.problem = NULL;
        }
        return record;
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
        const JobOrder *order = &record->order;
        const JobKind *kind = job_kind_from_string(order->kind);
        JobState state = job_state_from_string(record->state);

        if (!kind)
                return fail(reterr, -EBADMSG, "its kind is unknown to this version of dhetcd");
        if (!job_id_is_valid(order->job) || !order->options.json || state < 0)
                return fail(reterr, -EBADMSG, "it lacks a job ID, a state or options");
        if (!job_nodes_are_valid(order->nodes))
                return fail(reterr, -EBADMSG, "its nodes are not a list of 1 to %u addresses", JOB_NODES_MAX);

        *ret = make_job(kind, order->job, state, record);
        if (order->uid < 0)
                (*ret)->record.order.uid = 0;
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
