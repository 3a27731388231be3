/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The methods of org.dhetcd1.Host as typed calls. What another host answers is untrusted: sizes and forms are checked
 * here. */

#include "host-client.h"

#include "basic/error.h"
#include "basic/string-util.h"
#include "host-call.h"
#include "protocol/survey.h"

#define OUTPUT_LINES_MAX 500U
#define DIFFERENCES_MAX 200U
#define USER_SIZE_MAX 256U

/* What a script or a job in systemd may take is the host's to watch; the call itself waits this much longer. */
#define PROCESS_GRACE (75 * USEC_PER_SEC)

/* Adds the job and the step, either of which may be NULL, to a method's arguments, which it takes. */
static json_t *for_job(const char *job, const char *step, json_t *arguments) {
        _cleanup_json_ json_t *all = arguments;

        if (!all || json_object_update_new(all, json_pack("{ss* ss*}", "job", job, "step", step)) < 0)
                return NULL;
        return TAKE_PTR(all);
}

/* The same for a call that changes the host. */
static json_t *for_change(const char *job, const char *step, json_t *arguments, uint64_t timeout) {
        _cleanup_json_ json_t *all = for_job(job, step, arguments);

        if (!all || json_object_set_new(all, "timeout", json_integer((json_int_t) timeout)) < 0)
                return NULL;
        return TAKE_PTR(all);
}

/* A list of strings in an answer. *ret is NULL where it is empty. */
static int read_string_list(const HostClient *h, const char *method, const json_t *list, size_t max, char ***ret,
                            char **reterr) {
        _cleanup_strv_ char **v = NULL;
        json_t *s;
        size_t i;

        if (!json_is_array(list) || json_array_size(list) > max)
                return host_client_bad_answer(h, method, reterr);
        json_array_foreach (list, i, s) {
                if (!json_is_string(s))
                        return host_client_bad_answer(h, method, reterr);
                if (strv_append(&v, json_string_value(s)) < 0)
                        return -ENOMEM;
        }
        *ret = TAKE_PTR(v);
        return 0;
}

/* ---- inspecting ---- */

int host_describe(HostClient *h, uint64_t timeout, HostFacts *ret, char **reterr) {
        json_t *answer = NULL;
        int r = host_client_call(h, HOST_METHOD(Describe), json_object(), timeout, &answer, reterr);

        if (r >= 0)
                host_facts_read(answer, ret);
        return r;
}

int host_examine(HostClient *h, uint64_t timeout, json_t **ret, char **reterr) {
        return host_client_call(h, HOST_METHOD(Examine), json_object(), timeout, ret, reterr);
}

int host_admin_user(HostClient *h, uint64_t timeout, HostAdmin *ret, char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        json_int_t uid, gid;
        const char *user;
        int r = host_client_call(h, HOST_METHOD(AdminUser), json_object(), timeout, &answer, reterr);

        if (r < 0)
                return r;
        user = json_get_string(answer, "user");
        uid = json_get_integer(answer, "uid", -1);
        gid = json_get_integer(answer, "gid", -1);
        if (!user || *user == '\0' || strlen(user) > USER_SIZE_MAX || uid < 0 || uid > UINT32_MAX || gid < 0 ||
            gid > UINT32_MAX)
                return host_client_bad_answer(h, "AdminUser", reterr);
        *ret = (HostAdmin){ .name = strdup(user), .uid = (uint32_t) uid, .gid = (uint32_t) gid };
        return ret->name ? 0 : -ENOMEM;
}

int host_survey(HostClient *h, const char *job, const SurveyRequest *request, json_t **ret, char **reterr) {
        return host_client_call(h, HOST_METHOD(Survey), for_job(job, NULL, survey_request_write(request)),
                                SURVEY_USEC + PROCESS_GRACE, ret, reterr);
}

int host_compare(HostClient *h, const char *job, const char *step, uint64_t timeout, char ***ret, char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r = host_client_call(h, HOST_METHOD(Compare), for_job(job, step, json_object()), timeout, &answer, reterr);

        return r < 0 ? r
                     : read_string_list(h, "Compare", json_object_get(answer, "differences"), DIFFERENCES_MAX, ret,
                                        reterr);
}

int host_changes(HostClient *h, const char *job, const char *step, uint64_t timeout, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r = host_client_call(h, HOST_METHOD(Changes), for_job(job, step, json_object()), timeout, &answer, reterr);

        if (r < 0)
                return r;
        *ret = json_incref(json_object_get(answer, "changes"));
        return *ret ? 0 : host_client_bad_answer(h, "Changes", reterr);
}

int host_settings(HostClient *h, const char *job, uint64_t timeout, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = host_client_call(h, HOST_METHOD(Settings), for_job(job, NULL, json_object()), timeout, &answer, reterr);
        if (r < 0)
                return r;
        if (!json_is_object(json_object_get(answer, "values")) || !json_is_object(json_object_get(answer, "files")))
                return host_client_bad_answer(h, "Settings", reterr);
        *ret = TAKE_PTR(answer);
        return 0;
}

int host_script_output(HostClient *h, const char *job, const char *step, const char *script, uint64_t timeout,
                       char ***ret, char **reterr) {
        const ScriptOutputRequest request = { .script = script };
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = host_client_call(h, HOST_METHOD(ScriptOutput), for_job(job, step, script_output_request_write(&request)),
                             timeout, &answer, reterr);
        if (r < 0)
                return r;

        return read_string_list(h, "ScriptOutput", json_object_get(answer, "lines"), OUTPUT_LINES_MAX, ret, reterr);
}

/* ---- what a host keeps of a job ---- */

int host_lock(HostClient *h, const char *job, const LockRequest *request, uint64_t timeout, char **reterr) {
        return host_client_call(h, HOST_METHOD(Lock), for_job(job, NULL, lock_request_write(request)), timeout, NULL,
                                reterr);
}

int host_unlock(HostClient *h, const char *job, const char *outcome, uint64_t timeout, char **reterr) {
        const UnlockRequest request = { .outcome = outcome };

        return host_client_call(h, HOST_METHOD(Unlock), for_job(job, NULL, unlock_request_write(&request)), timeout,
                                NULL, reterr);
}

int host_recall(HostClient *h, const char *job, uint64_t timeout, json_t **ret, char **reterr) {
        return host_client_call(h, HOST_METHOD(Recall), for_job(job, NULL, json_object()), timeout, ret, reterr);
}

int host_take_lock(HostClient *h, const char *job, char *const *from, const char *coordinator, uint64_t timeout,
                   json_t **ret, char **reterr) {
        _cleanup_json_ json_t *lost = json_from_strv(from);
        const TakeLockRequest request = { .from = lost, .coordinator = coordinator };

        if (!lost)
                return -ENOMEM;
        return host_client_call(h, HOST_METHOD(TakeLock), for_job(job, NULL, take_lock_request_write(&request)),
                                timeout, ret, reterr);
}

static int deliver(HostClient *h, const char *job, const DeliverRequest *request, uint64_t timeout, char **reterr) {
        return host_client_call(h, HOST_METHOD(Deliver), for_job(job, NULL, deliver_request_write(request)), timeout,
                                NULL, reterr);
}

int host_deliver(HostClient *h, const char *job, const void *data, size_t size, const char *digest, uint64_t timeout,
                 char **reterr) {
        _cleanup_free_ char *text = base64_encode(data, size);

        if (!text)
                return -ENOMEM;
        return deliver(h, job, &(DeliverRequest){ .package = text, .digest = digest }, timeout, reterr);
}

int host_deliver_backup(HostClient *h, const char *job, uint64_t offset, const void *data, size_t size,
                        uint64_t timeout, char **reterr) {
        _cleanup_free_ char *text = base64_encode(data, size);

        if (!text)
                return -ENOMEM;
        return deliver(h, job, &(DeliverRequest){ .backup = text, .offset = (int64_t) offset }, timeout, reterr);
}

int host_check_restore(HostClient *h, uint64_t timeout, json_t **ret, char **reterr) {
        return host_client_call(h, HOST_METHOD(CheckRestore), json_object(), timeout, ret, reterr);
}

/* ---- changing ---- */

int host_snapshot(HostClient *h, const char *job, const char *step, uint64_t timeout,
                  char ret_digest[static DIGEST_HEX_SIZE], char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        const char *digest;
        int r = host_client_call(h, HOST_METHOD(Snapshot), for_job(job, step, json_object()), timeout, &answer, reterr);

        if (r < 0)
                return r;
        digest = json_get_string(answer, "digest");
        if (!digest || strlen(digest) != DIGEST_HEX_SIZE - 1 ||
            strspn(digest, "0123456789abcdef") != DIGEST_HEX_SIZE - 1)
                return host_client_bad_answer(h, "Snapshot", reterr);
        memcpy(ret_digest, digest, DIGEST_HEX_SIZE);
        return 0;
}

static int change(HostClient *h, const char *method, const char *job, const char *step, json_t *arguments,
                  uint64_t timeout, json_t **ret, char **reterr) {
        return host_client_call(h, method, for_change(job, step, arguments, timeout), timeout + PROCESS_GRACE, ret,
                                reterr);
}

void host_standby(HostClient *h, const char *job, const char *step, const char *method, uint64_t timeout) {
        json_t *arguments = standby_request_write(&(StandbyRequest){ .method = method });

        host_client_set_ahead(h, true);
        (void) change(h, HOST_METHOD(Standby), job, step, arguments, timeout, NULL, NULL);
        host_client_set_ahead(h, false);
}

#define DEFINE(method, function)                                                                                       \
        int host_##function(HostClient *h, const char *job, const char *step, const method##Request *request,          \
                            uint64_t timeout, char **reterr) {                                                         \
                return change(h, HOST_METHOD(method), job, step, function##_request_write(request), timeout, NULL,     \
                              reterr);                                                                                 \
        }
HOST_CHANGE_REQUESTS(DEFINE)

int host_renew_answer(HostClient *h, const char *job, const char *step, const RenewRequest *request, uint64_t timeout,
                      json_t **ret, char **reterr) {
        return change(h, HOST_METHOD(Renew), job, step, renew_request_write(request), timeout, ret, reterr);
}

int host_own_data_directory(HostClient *h, const char *job, const char *step, uint64_t timeout, char **reterr) {
        return change(h, HOST_METHOD(OwnDataDirectory), job, step, json_object(), timeout, NULL, reterr);
}

int host_unit_verb(HostClient *h, const char *job, const char *step, const char *verb, uint64_t timeout,
                   char **reterr) {
        return host_manage_unit(h, job, step, &(ManageUnitRequest){ .verb = verb }, timeout, reterr);
}

int host_undo(HostClient *h, const char *job, uint64_t timeout, char **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = change(h, HOST_METHOD(Undo), job, "undo", json_object(), timeout, &answer, reterr);
        if (r < 0)
                return r;

        return json_is_true(json_object_get(answer, "changed"));
}
