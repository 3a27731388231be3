/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* org.dhetcd1.Manager. A handler reads, validates, asks polkit, acts and replies, in this order: polkit makes it run
 * twice, so nothing before the question has a side effect, and nothing found before it is kept over it. */

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "dhetcdd/job-view.h"
#include "dhetcdd/other-jobs.h"
#include "dhetcdd/v0/v0.h"
#include "manager-internal.h"
#include "systemd/vtable.h"

int manager_reply_json(sd_bus_message *message, const json_t *v) {
        _cleanup_free_ char *text = v ? json_to_text(v, JSON_COMPACT) : NULL;

        return text ? sd_bus_reply_method_return(message, "s", text) : -ENOMEM;
}

static int add_job(Manager *m, const JobRequest *q, uid_t uid, Job **ret, char **reterr) {
        _cleanup_(job_freep) Job *owned = NULL;
        int r;

        r = job_new(q->kind, q->nodes, q->options, uid, &owned);
        if (r < 0)
                return r;
        r = manager_add_job(m, owned, reterr);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(owned);
        if (q->gather)
                manager_gather_begin(m, *ret);
        STRV_FOREACH (warning, q->warnings)
                log_event(EVENT_SETTING_IGNORED, LOG_WARNING, &(EventContext){ .job = (*ret)->id }, "%s", *warning);
        return 0;
}

int manager_start_job(Manager *m, sd_bus_message *message, JobRequest *q, sd_bus_message_handler_t self,
                      sd_bus_error *error) {
        _cleanup_free_ char *text = NULL;
        uid_t uid;
        Job *j;
        int r;

        r = manager_ask(m, message, q->kind->action, q->nodes,
                        (const char *const[]){ "kind", q->kind->name, "job", json_get_string(q->options, "job") ?: "",
                                               "dir", json_get_string(q->options, "installer-dir") ?: "", "old",
                                               json_get_string(q->options, "old") ?: "", NULL },
                        self, error);
        if (r != 0)
                return r;

        r = manager_check_backup_path(message, q->kind, q->options, &text);
        if (r < 0)
                return manager_set_error(error, r, text);

        r = polkit_caller_uid(message, &uid);
        if (r >= 0)
                r = job_request_window(q->options, &text);
        if (r >= 0)
                r = manager_gather_join(m, q, uid, &j, &text);
        if (r == 0 && !q->wait) {
                r = manager_refuse_while_busy(m, streq(q->kind->name, "add") ? " or omit --no-wait" : "", error);
                if (r < 0)
                        return r;
        }
        if (r == 0 && q->kind->leaves_out)
                r = manager_check_rescue(m, q->kind, q->options, &text);
        if (r == 0)
                r = v0_resolve_backup(m->jobs_dir, q->options, &text);
        if (r == 0)
                r = add_job(m, q, uid, &j, &text);
        return r < 0 ? manager_set_error(error, r, text) : sd_bus_reply_method_return(message, "s", j->id);
}

static int method_start_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = {};
        int r;

        r = job_request_read_any(message, &q, error);
        if (r < 0)
                return r;
        return manager_start_job(userdata, message, &q, method_start_job, error);
}

static int read_job(Manager *m, sd_bus_message *message, Job **ret, sd_bus_error *error) {
        _cleanup_json_ json_t *other = NULL;
        const char *id;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r >= 0)
                r = sd_bus_message_read_basic(message, 's', &id);
        if (r < 0)
                return r;
        *ret = job_queue_find(&m->queue, id);
        if (*ret)
                return 0;
        other = other_job(id);
        if (json_get_string(other, "release") && streq(json_get_string(other, "state"), "stuck"))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s: %s", id, json_get_string(other, "text"));
        if (json_get_string(other, "release"))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Job %s has ended, and jobs of dhetcd 0.1.0 can only be shown. To remove a "
                                         "node from the cluster: dhetcd remove ADDRESS",
                                         id);
        if (json_get_string(other, "unreadable"))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s cannot be read: %s", id,
                                         json_get_string(other, "text"));
        if (other)
                return sd_bus_error_setf(error, DHETCD_ERROR_NO_SUCH_JOB, "This is %s", json_get_string(other, "text"));
        return sd_bus_error_setf(error, DHETCD_ERROR_NO_SUCH_JOB, "Job '%s' was not found; see \"dhetcd list\"",
                                 SHORT(id));
}

/* The question whether somebody may do that with a job, in words that fit what it does. */
static int check_job(Manager *m, sd_bus_message *message, const char *action, const Job *j, const char *verb,
                     sd_bus_message_handler_t self, sd_bus_error *error) {
        _cleanup_free_ char *text =
                format("Authentication is required to %s job $(job) (%s $(nodes)).", verb, j->kind->doing);

        return text ? manager_ask(m, message, action, j->nodes,
                                  (const char *const[]){ "job", j->id, POLKIT_MESSAGE, text, NULL }, self, error)
                    : -ENOMEM;
}

/* Whoever requested a job may cancel it with the same right; anybody else needs the right to roll back. */
static const char *action_to_cancel(const Job *j, uid_t uid) {
        return uid == j->uid ? j->kind->action : POLKIT_ROLLBACK;
}

static int method_cancel_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        Manager *m = userdata;
        uid_t uid;
        Job *j;
        int r;

        r = read_job(m, message, &j, error);
        if (r >= 0)
                r = polkit_caller_uid(message, &uid);
        if (r < 0)
                return r;
        r = check_job(m, message, action_to_cancel(j, uid), j, "cancel", method_cancel_job, error);
        if (r != 0)
                return r;

        if (!job_state_is_open(j->state))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s has already ended: %s", j->id,
                                         job_state_to_string(j->state));
        if (j->revert)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s is already being rolled back", j->id);
        manager_cancel_job(m, j);
        return sd_bus_reply_method_return(message, NULL);
}

/* Why a job cannot be rolled back at all; the rest is checked by the worker. */
static int refuse_rollback(const Manager *m, const Job *j, sd_bus_error *error) {
        _cleanup_free_ char *text = NULL, *dir = job_dir(j, m->jobs_dir);
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        TxnState state;
        int r;

        if (!job_adds_members(j->kind) || j->kind->removes)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s is a %s, which cannot be rolled back",
                                         j->id, j->kind->name);
        if (j->taken_over_from)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Job %s was taken over from %s, and cannot be rolled back without that host",
                                         j->id, j->taken_over_from);
        if (job_state_is_open(j->state))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Job %s is %s; run \"dhetcd cancel %s\", which rolls everything back", j->id,
                                         job_state_to_string(j->state), j->id);
        if (j->state == JOB_STUCK)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED,
                                         "Job %s is stuck; recover it first: dhetcd recover %s", j->id, j->id);
        r = dir ? txn_log_read(dir, &records, NULL, &text) : -ENOMEM;
        if (r < 0)
                return manager_set_error(error, r, text);
        state = txn_state_of(records);
        if (j->state == JOB_RESCUED || state == TXN_EMPTY || state == TXN_ROLLED_BACK ||
            (txn_state_is_final(state) && !txn_was_committed(records)))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s is %s: there is nothing to roll back",
                                         j->id, job_state_to_string(j->state));
        return 0;
}

static int method_rollback_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_free_ char *user = NULL, *why = NULL;
        Manager *m = userdata;
        int r, force;
        uid_t uid;
        Job *j;

        r = read_job(m, message, &j, error);
        if (r >= 0)
                r = sd_bus_message_read_basic(message, 'b', &force);
        if (r < 0)
                return r;
        r = manager_ask(m, message, POLKIT_ROLLBACK, j->nodes, (const char *const[]){ "job", j->id, NULL },
                        method_rollback_job, error);
        if (r != 0)
                return r;

        r = refuse_rollback(m, j, error);
        if (r >= 0)
                r = polkit_caller_uid(message, &uid);
        if (r < 0)
                return r;
        user = user_name(uid);
        why = user ? format("requested by %s", user) : NULL;
        if (!why || json_object_set_new(j->options, "force", json_boolean(force)) < 0)
                return -ENOMEM;
        r = manager_revert_job(m, j, why);
        return r < 0 ? r : sd_bus_reply_method_return(message, NULL);
}

int manager_answer_recover_job(Manager *m, sd_bus_message *message, bool has_without, sd_bus_message_handler_t self,
                               sd_bus_error *error) {
        const char *without = "";
        Job *j;
        int r;

        r = read_job(m, message, &j, error);
        if (r < 0)
                return r;
        r = has_without ? sd_bus_message_read_basic(message, 's', &without) : 0;
        if (r < 0)
                return r;
        r = check_job(m, message, POLKIT_ROLLBACK, j, "recover", self, error);
        if (r != 0)
                return r;

        if (*without && address_check(without) < 0)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "'%s' is not an IP address", SHORT(without));
        if (j->state == JOB_STUCK)
                manager_recover_job(m, j, /* retry= */ false, *without ? without : NULL);
        else if (*without && j->state == JOB_RUNNING)
                return sd_bus_error_setf(
                        error, DHETCD_ERROR_REFUSED,
                        "Job %s is still trying to reach its hosts; a host can be left out only when the job is stuck",
                        j->id);
        else if (j->state != JOB_RUNNING)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "Job %s is %s: there is nothing to recover",
                                         j->id, job_state_to_string(j->state));
        return sd_bus_reply_method_return(message, NULL);
}

static int method_recover_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        return manager_answer_recover_job(userdata, message, /* has_without= */ true, method_recover_job, error);
}

/* For dhetcd-recover.service: what is stuck is tried again for a short while, unless another job, a rescue perhaps, is
 * at work; and hosts that a job has ended without are probed. What is open goes on by itself. The answer is all
 * that is worth waiting for. */
int manager_recover_all(Manager *m, sd_bus_message *message, sd_bus_message_handler_t self, char ***ret_running,
                        sd_bus_error *error) {
        _cleanup_strv_ char **running = NULL;
        _cleanup_strv_ char **nodes = NULL; /* of all that are stuck */
        bool busy;
        int r = 0;

        for (size_t i = 0; i < m->queue.n; i++)
                STRV_FOREACH (node, m->queue.jobs[i]->nodes)
                        if (m->queue.jobs[i]->state == JOB_STUCK && r >= 0)
                                r = strv_append(&nodes, *node);
        if (r >= 0)
                r = manager_ask(m, message, POLKIT_ROLLBACK, nodes,
                                (const char *const[]){ POLKIT_MESSAGE,
                                                       "Authentication is required to retry all stuck jobs.", NULL },
                                self, error);
        if (r != 0)
                return r;

        busy = manager_running_job(m) || job_queue_open(&m->queue) > 0;
        for (size_t i = 0; i < m->queue.n; i++)
                if (!busy && m->queue.jobs[i]->state == JOB_STUCK)
                        manager_recover_job(m, m->queue.jobs[i], /* retry= */ true, NULL);
        manager_follow_jobs(m);
        for (size_t i = 0; i < m->queue.n; i++)
                if (m->queue.jobs[i]->state == JOB_RUNNING && strv_append(&running, m->queue.jobs[i]->id) < 0)
                        return -ENOMEM;
        *ret_running = TAKE_PTR(running);
        return 0;
}

static int method_recover_all(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_strv_ char **running = NULL;
        _cleanup_json_ json_t *list = NULL;
        int r;

        r = manager_recover_all(userdata, message, method_recover_all, &running, error);
        if (r != 0)
                return r;
        list = json_from_strv(running);
        return manager_reply_json(message, list);
}

/* What a list has of each. */
static int list_job(json_t *list, const json_t *job, unsigned position) {
        static const char *const keys[] = {
                "job", "kind", "nodes", "state", "queued_usec", "ended_usec", "text", "host"
        };
        json_t *entry = json_pack("{si}", "position", (int) position);

        for (size_t i = 0; i < ELEMENTSOF(keys); i++)
                if (json_object_set(entry, keys[i], json_object_get(job, keys[i]) ?: json_null()) < 0)
                        return -ENOMEM;
        return json_array_append_new(list, entry) < 0 ? -ENOMEM : 0;
}

static int method_list_jobs(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        Manager *m = userdata;
        _cleanup_json_ json_t *list = json_array(), *others = other_jobs(&m->queue);
        int r = others ? 0 : -ENOMEM;
        json_t *other;
        size_t i;

        json_array_foreach (others, i, other)
                RET_GATHER(r, list_job(list, other, 0));
        for (i = 0; i < m->queue.n; i++) {
                _cleanup_json_ json_t *job = job_to_json(m->queue.jobs[i]);

                RET_GATHER(r, job ? list_job(list, job, job_queue_position(&m->queue, m->queue.jobs[i])) : -ENOMEM);
        }
        return r < 0 ? r : manager_reply_json(message, list);
}

static int method_get_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *v = NULL;
        Manager *m = userdata;
        const char *id;
        Job *j;
        int r;

        r = sd_bus_message_read_basic(message, 's', &id);
        if (r < 0)
                return r;
        v = job_queue_find(&m->queue, id) ? NULL : other_job(id);
        if (v)
                return manager_reply_json(message, v);
        r = read_job(m, message, &j, error);
        if (r < 0)
                return r;
        v = job_view(j, m->jobs_dir);
        if (!v || json_object_set_new(v, "position", json_integer(job_queue_position(&m->queue, j))) < 0)
                return -ENOMEM;
        return manager_reply_json(message, v);
}

static int method_get_changes(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_free_ char *text = NULL;
        Manager *m = userdata;
        const char *id;
        Job *j;
        int r;

        r = polkit_check(m->polkit, message, POLKIT_INSPECT, NULL, method_get_changes, m, error);
        if (r <= 0)
                return r < 0 ? r : 1;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = sd_bus_message_read_basic(message, 's', &id);
        if (r < 0)
                return r;
        if (job_id_is_valid(id) && v0_is_job(m->jobs_dir, id))
                return sd_bus_reply_method_return(message, "s", "{}");
        r = read_job(m, message, &j, error);
        if (r < 0)
                return r;
        text = job_changes(j, m->jobs_dir);
        return text ? sd_bus_reply_method_return(message, "s", text) : -ENOMEM;
}

static int property_get_version(sd_bus *bus, const char *path, const char *interface, const char *property,
                                sd_bus_message *reply, void *userdata, sd_bus_error *error) {
        return sd_bus_message_append(reply, "s", DHETCD_VERSION);
}

static int property_get_running_job(sd_bus *bus, const char *path, const char *interface, const char *property,
                                    sd_bus_message *reply, void *userdata, sd_bus_error *error) {
        const Job *j = manager_running_job(userdata);

        return sd_bus_message_append(reply, "s", j ? j->id : "");
}

static const sd_bus_vtable manager_vtable[] = {
        SD_BUS_VTABLE_START(0),
        METHOD("StartJob", "sasa{sv}t", ARG(kind) ARG(nodes) ARG(options) ARG(flags), "s", ARG(job), method_start_job),
        METHOD("Probe", "", , "s", ARG(json), manager_method_probe),
        METHOD("Plan", "sasa{sv}t", ARG(kind) ARG(nodes) ARG(options) ARG(flags), "s", ARG(json), manager_method_plan),
        METHOD("Resolve", "sb", ARG(name) ARG(member), "s", ARG(json), manager_method_resolve),
        METHOD("Examine", "", , "s", ARG(json), manager_method_probe),
        METHOD("Schedule", "asa{sv}tss", ARG(nodes) ARG(options) ARG(flags) ARG(on) ARG(until), "", ,
               manager_method_schedule),
        METHOD("Unschedule", "s", ARG(node), "", , manager_method_unschedule),
        METHOD("AddScheduled", "s", ARG(node), "s", ARG(job), manager_method_add_scheduled),
        METHOD("ListSchedules", "", , "s", ARG(json), manager_method_list_schedules),
        METHOD("CancelJob", "s", ARG(job), "", , method_cancel_job),
        METHOD("RollbackJob", "sb", ARG(job) ARG(force), "", , method_rollback_job),
        METHOD("RecoverJob", "ss", ARG(job) ARG(without), "", , method_recover_job),
        METHOD("TakeOver", "s", ARG(job), "", , manager_method_take_over),
        METHOD("RecoverAll", "", , "s", ARG(json), method_recover_all),
        METHOD("ListJobs", "", , "s", ARG(json), method_list_jobs),
        METHOD("GetJob", "s", ARG(job), "s", ARG(json), method_get_job),
        METHOD("GetChanges", "s", ARG(job), "s", ARG(json), method_get_changes),
        SIGNAL("JobChanged", "sss", ARG(job) ARG(state) ARG(text)),
        SD_BUS_PROPERTY("Version", "s", property_get_version, 0, SD_BUS_VTABLE_PROPERTY_CONST),
        SD_BUS_PROPERTY("RunningJob", "s", property_get_running_job, 0, SD_BUS_VTABLE_PROPERTY_EMITS_CHANGE),
        SD_BUS_VTABLE_END,
};

int manager_bus_register(Manager *m) {
        return sd_bus_add_object_vtable(m->bus, &m->vtable_slot, DHETCD_PATH, DHETCD_MANAGER, manager_vtable, m);
}
