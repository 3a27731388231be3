/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The methods of org.dhetcd1.Host as typed calls. What another host answers is untrusted: sizes and forms are checked
 * here. */

#include "host-client.h"

#include "basic/error.h"
#include "basic/string-util.h"
#include "host-call.h"
#include "protocol/deadlines.h"
#include "protocol/job-kind.h"
#include "protocol/survey.h"

#define OUTPUT_LINES_MAX 500U
#define DIFFERENCES_MAX 200U
#define USER_SIZE_MAX 256U

/* What a script or a job in systemd may take is the host's to watch; the call itself waits this much longer. */
#define PROCESS_GRACE (75 * USEC_PER_SEC)
#define TRY_SCRIPTS_GRACE (20 * USEC_PER_SEC) /* shorter, because the check of a schedule has to finish in time */

/* Adds the members of `call` to a method's arguments, which it takes. */
static json_t *for_call(const HostCall *call, json_t *arguments) {
        host_call_add(arguments, call);
        return arguments;
}

/* The job and the step may each be NULL. */
static json_t *for_job(const char *job, const char *step, json_t *arguments) {
        return for_call(&(HostCall){ .job = job, .step = step }, arguments);
}

/* Calls a method, and reads its answer into the record `ret`, unless `type` is NULL. */
static int ask(HostClient *h, const char *method, json_t *request, uint64_t timeout, const RecordType *type, void *ret,
               Error **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = host_client_call(h, method, request, timeout, &answer, reterr);
        if (r < 0 || !type)
                return r;

        r = record_read_owned(type, answer, ret, NULL);
        if (r == -EBADMSG)
                return host_client_bad_answer(h, method, reterr);
        return r;
}

/* Copies a list of an answer. *ret is NULL if the list is empty. */
static int copy_list(const HostClient *h, const char *method, char *const *list, size_t max, char ***ret,
                     Error **reterr) {
        size_t n = strv_length(list);

        if (n > max)
                return host_client_bad_answer(h, method, reterr);

        *ret = n > 0 ? strv_copy(list) : NULL;
        return 0;
}

/* ---- inspecting ---- */

int host_describe(HostClient *h, uint64_t timeout, HostFacts *ret, Error **reterr) {
        return ask(h, HOST_METHOD(Describe), json_object(), timeout, host_facts_type(), ret, reterr);
}

int host_describe_after_undo(HostClient *h, const char *job, uint64_t timeout, HostFacts *ret, Error **reterr) {
        json_t *request = for_job(job, NULL, describe_request_write(&(DescribeRequest){ .after_undo = true }));

        return ask(h, HOST_METHOD(Describe), request, timeout, host_facts_type(), ret, reterr);
}

int host_examine(HostClient *h, uint64_t timeout, HostFacts *ret, Error **reterr) {
        return ask(h, HOST_METHOD(Examine), json_object(), timeout, host_facts_type(), ret, reterr);
}

int host_admin_user(HostClient *h, uint64_t timeout, HostAdmin *ret, Error **reterr) {
        _cleanup_(admin_user_answer_done) AdminUserAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(AdminUser), json_object(), timeout, admin_user_answer_type(), &answer, reterr);
        if (r < 0)
                return r;

        if (*answer.user == '\0' || strlen(answer.user) > USER_SIZE_MAX)
                return host_client_bad_answer(h, "AdminUser", reterr);

        *ret = (HostAdmin){ .name = xstrdup(answer.user), .uid = answer.uid, .gid = answer.gid };
        return 0;
}

int host_describe_deephaven(HostClient *h, const DescribeDeephavenRequest *request, DeephavenFacts *ret,
                            Error **reterr) {
        json_t *arguments = request ? describe_deephaven_request_write(request) : json_object();
        bool valid;
        int r;

        r = ask(h, HOST_METHOD(DescribeDeephaven), arguments, 2 * MONIT_ASK_TIMEOUT + CALL_TIMEOUT,
                deephaven_facts_type(), ret, reterr);
        if (r < 0)
                return r;

        valid = ret->n_processes <= PROCESSES_MAX && (!ret->unfinished_by || job_id_is_valid(ret->unfinished_by));
        FOREACH_ITEM (process, ret, processes)
                valid = valid && streq(SHORT(process->name), process->name);
        if (!valid) {
                deephaven_facts_done(ret);
                return host_client_bad_answer(h, "DescribeDeephaven", reterr);
        }

        ret->silent = ret->outside = ret->by_login = false;
        return 0;
}

int host_start_processes(HostClient *h, const char *job, const StartProcessesRequest *request, Error **reterr) {
        const HostCall call = { .job = job, .timeout = PROCESSES_TIMEOUT };

        return host_client_call(h, HOST_METHOD(StartProcesses), for_call(&call, start_processes_request_write(request)),
                                PROCESSES_TIMEOUT + PROCESS_GRACE, NULL, reterr);
}

int host_survey(HostClient *h, const char *job, const SurveyRequest *request, SurveyAnswer *ret, Error **reterr) {
        int r;

        r = ask(h, HOST_METHOD(Survey), for_job(job, NULL, survey_request_write(request)), SURVEY_USEC + PROCESS_GRACE,
                survey_answer_type(), ret, reterr);
        if (r < 0)
                return r;

        survey_answer_limit(ret);
        return 0;
}

int host_compare(HostClient *h, const char *job, const char *step, uint64_t timeout, char ***ret, Error **reterr) {
        _cleanup_(compare_answer_done) CompareAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(Compare), for_job(job, step, json_object()), timeout, compare_answer_type(), &answer,
                reterr);
        if (r < 0)
                return r;

        return copy_list(h, "Compare", answer.differences, DIFFERENCES_MAX, ret, reterr);
}

int host_changes(HostClient *h, const char *job, const char *step, uint64_t timeout, json_t **ret, Error **reterr) {
        _cleanup_(changes_answer_done) ChangesAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(Changes), for_job(job, step, json_object()), timeout, changes_answer_type(), &answer,
                reterr);
        if (r < 0)
                return r;

        *ret = json_incref((json_t *) answer.changes);
        return 0;
}

int host_settings(HostClient *h, const char *job, uint64_t timeout, json_t **ret, Error **reterr) {
        _cleanup_(settings_answer_done) SettingsAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(Settings), for_job(job, NULL, json_object()), timeout, settings_answer_type(), &answer,
                reterr);
        if (r < 0)
                return r;

        if (!json_is_object(answer.values) || !json_is_object(answer.files))
                return host_client_bad_answer(h, "Settings", reterr);

        *ret = settings_answer_write(&answer);
        return 0;
}

int host_script_output(HostClient *h, const char *job, const char *step, const char *script, uint64_t timeout,
                       char ***ret, Error **reterr) {
        const ScriptOutputRequest request = { .script = script };
        _cleanup_(script_output_answer_done) ScriptOutputAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(ScriptOutput), for_job(job, step, script_output_request_write(&request)), timeout,
                script_output_answer_type(), &answer, reterr);
        if (r < 0)
                return r;

        return copy_list(h, "ScriptOutput", answer.lines, OUTPUT_LINES_MAX, ret, reterr);
}

/* ---- what a host keeps of a job ---- */

int host_lock(HostClient *h, const char *job, const LockRequest *request, uint64_t timeout, Error **reterr) {
        return host_client_call(h, HOST_METHOD(Lock), for_job(job, NULL, lock_request_write(request)), timeout, NULL,
                                reterr);
}

int host_unlock(HostClient *h, const char *job, const char *outcome, uint64_t timeout, Error **reterr) {
        const UnlockRequest request = { .outcome = outcome };

        return host_client_call(h, HOST_METHOD(Unlock), for_job(job, NULL, unlock_request_write(&request)), timeout,
                                NULL, reterr);
}

int host_recall(HostClient *h, const char *job, uint64_t timeout, RecallAnswer *ret, Error **reterr) {
        return ask(h, HOST_METHOD(Recall), for_job(job, NULL, json_object()), timeout, recall_answer_type(), ret,
                   reterr);
}

int host_take_lock(HostClient *h, const char *job, char *const *from, const char *coordinator, uint64_t timeout,
                   TakeLockAnswer *ret, Error **reterr) {
        const TakeLockRequest request = { .from = from, .coordinator = coordinator };

        return ask(h, HOST_METHOD(TakeLock), for_job(job, NULL, take_lock_request_write(&request)), timeout,
                   take_lock_answer_type(), ret, reterr);
}

int host_deliver(HostClient *h, const char *job, const void *data, size_t size, const char *digest, uint64_t timeout,
                 Error **reterr) {
        _cleanup_free_ char *text = base64_encode(data, size);

        if (!text)
                return -E2BIG;
        const DeliverRequest request = { .package = text, .digest = digest };
        return host_client_call(h, HOST_METHOD(Deliver), for_job(job, NULL, deliver_request_write(&request)), timeout,
                                NULL, reterr);
}

int host_read_database(HostClient *h, DatabaseAnswer *ret, Error **reterr) {
        return ask(h, HOST_METHOD(ReadDatabase), json_object(), CALL_TIMEOUT, database_answer_type(), ret, reterr);
}

int host_check_restore(HostClient *h, uint64_t timeout, CheckRestoreAnswer *ret, Error **reterr) {
        return ask(h, HOST_METHOD(CheckRestore), json_object(), timeout, check_restore_answer_type(), ret, reterr);
}

/* ---- changing ---- */

int host_snapshot(HostClient *h, const char *job, const char *step, uint64_t timeout,
                  char ret_digest[static DIGEST_HEX_SIZE], char **ret_omitted, Error **reterr) {
        _cleanup_(snapshot_answer_done) SnapshotAnswer answer = {};
        int r;

        r = ask(h, HOST_METHOD(Snapshot), for_job(job, step, json_object()), timeout, snapshot_answer_type(), &answer,
                reterr);
        if (r < 0)
                return r;

        if (strlen(answer.digest) != DIGEST_HEX_SIZE - 1 ||
            strspn(answer.digest, "0123456789abcdef") != DIGEST_HEX_SIZE - 1)
                return host_client_bad_answer(h, "Snapshot", reterr);

        memcpy(ret_digest, answer.digest, DIGEST_HEX_SIZE);
        if (ret_omitted && answer.omitted)
                *ret_omitted = text_limit(answer.omitted, 2 * SHORT_SIZE, /* printable= */ true);
        return 0;
}

static int change(HostClient *h, const char *method, const char *job, const char *step, json_t *arguments,
                  uint64_t timeout, const RecordType *type, void *ret, Error **reterr) {
        const HostCall call = { .job = job, .step = step, .timeout = timeout };

        return ask(h, method, for_call(&call, arguments), timeout + PROCESS_GRACE, type, ret, reterr);
}

#define DEFINE(method, function)                                                                                       \
        int host_##function(HostClient *h, const char *job, const char *step, const method##Request *request,          \
                            uint64_t timeout, Error **reterr) {                                                        \
                return change(h, HOST_METHOD(method), job, step, function##_request_write(request), timeout, NULL,     \
                              NULL, reterr);                                                                           \
        }
HOST_CHANGE_REQUESTS(DEFINE)

int host_renew_answer(HostClient *h, const char *job, const char *step, const RenewRequest *request, uint64_t timeout,
                      RenewAnswer *ret, Error **reterr) {
        return change(h, HOST_METHOD(Renew), job, step, renew_request_write(request), timeout, renew_answer_type(), ret,
                      reterr);
}

int host_try_member(HostClient *h, const char *job, const char *step, const TryMemberRequest *request, uint64_t timeout,
                    TrialAnswer *ret, Error **reterr) {
        return change(h, HOST_METHOD(TryMember), job, step, try_member_request_write(request), timeout,
                      trial_answer_type(), ret, reterr);
}

/* The grace period is short, because a plan has to finish even if the host is busy with a job's longer trial. */
int host_try_start(HostClient *h, uint64_t timeout, TrialAnswer *ret, Error **reterr) {
        return ask(h, HOST_METHOD(TryStart), for_call(&(HostCall){ .timeout = timeout }, json_object()),
                   timeout + 5 * USEC_PER_SEC, trial_answer_type(), ret, reterr);
}

int host_try_scripts(HostClient *h, const char *job, const char *step, const TryScriptsRequest *request,
                     uint64_t timeout, TryScriptsAnswer *ret, Error **reterr) {
        const HostCall call = { .job = job, .step = step, .timeout = timeout };
        int r;

        r = ask(h, HOST_METHOD(TryScripts), for_call(&call, try_scripts_request_write(request)),
                timeout + TRY_SCRIPTS_GRACE, try_scripts_answer_type(), ret, reterr);
        if (r < 0 || !ret->problem)
                return r;
        if (ret->problem->n_reasons == 0)
                return host_client_bad_answer(h, "TryScripts", reterr);

        (void) host_client_accept_problem(h, ret->problem, -EREMOTEIO, reterr);
        return 1;
}

int host_fill_data_directory(HostClient *h, const char *job, const char *step, uint64_t timeout, Error **reterr) {
        return change(h, HOST_METHOD(FillDataDirectory), job, step, json_object(), timeout, NULL, NULL, reterr);
}

int host_own_data_directory(HostClient *h, const char *job, const char *step, uint64_t timeout, Error **reterr) {
        return change(h, HOST_METHOD(OwnDataDirectory), job, step, json_object(), timeout, NULL, NULL, reterr);
}

int host_unit_verb(HostClient *h, const char *job, const char *step, const char *verb, uint64_t timeout,
                   Error **reterr) {
        return host_manage_unit(h, job, step, &(ManageUnitRequest){ .verb = verb }, timeout, reterr);
}

int host_undo(HostClient *h, const char *job, uint64_t timeout, char ***kept, Error **reterr) {
        _cleanup_(changed_answer_done) ChangedAnswer answer = {};
        int r;

        r = change(h, HOST_METHOD(Undo), job, "undo", json_object(), timeout, changed_answer_type(), &answer, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (path, answer.kept)

                strv_append_once(kept, *path);
        STRV_FOREACH (copy, answer.displaced)
                strv_append_once(kept, *copy);

        return answer.changed;
}
