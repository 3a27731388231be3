/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-operation.h"

#include <signal.h>
#include <stdarg.h>
#include <sys/wait.h>

#include "basic/json-file.h"
#include "basic/problem.h"
#include "disk/own-address.h"

#define REQUEST_SIZE_MAX (1024U * 1024U)
#define DELIVERY_SIZE_MAX (32U * 1024U * 1024U) /* a package, as text */
#define TIMEOUT_MAX (6 * 3600 * USEC_PER_SEC)
#define STEP_SIZE_MAX 32U

char *host_job_dir(const char *job) {
        return format("%s/%s", DHETCD_HOST_DIR, job);
}

/* ---- the request ---- */

static bool step_is_valid(const char *s) {
        size_t n = strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789-");

        return n > 0 && n <= STEP_SIZE_MAX && s[n] == '\0';
}

/* How long to wait, and who asks, is no part of the request. */
static void make_digest(HostOperation *op) {
        _cleanup_json_ json_t *rest = host_request_identity(op->json);
        _cleanup_free_ char *text = json_dumps(rest, JSON_COMPACT | JSON_SORT_KEYS);

        digest_bytes(text, strlen(text), op->digest);
}

/* Who has only a job to name, at a terminal, needs no JSON. */
static json_t *parse_request_json(const char *text) {
        return *text == '{' ? json_loads(text, JSON_REJECT_DUPLICATES, NULL) : json_pack("{ss}", "job", text);
}

static int read_host_request(HostOperation *op, sd_bus_message *m, Error **reterr) {
        bool needs_job = op->method->flags & (METHOD_LOCKED | METHOD_CHANGES);
        size_t size_max = op->method->flags & METHOD_LARGE ? DELIVERY_SIZE_MAX : REQUEST_SIZE_MAX;
        const char *text;
        int r = sd_bus_message_read(m, "s", &text);

#if HAVE_SD_BUS_MESSAGE_SENSITIVE
        if (r >= 0)
                r = sd_bus_message_sensitive(m);
#endif
        if (r < 0)
                return r;
        if (op->method->carries_bytes) {
                r = sd_bus_message_read_array(m, 'y', (const void **) &op->received.iov_base, &op->received.iov_len);
                if (r < 0)
                        return r;
        }

        op->json = strlen(text) <= size_max ? parse_request_json(text) : NULL;
        if (!json_is_object(op->json))
                return fail(reterr, -EINVAL, "%s takes a JSON object", op->method->name);

        host_call_drop_private(op->json);
        r = host_request_read(op->method->name, op->json, &op->request, reterr);
        if (r < 0)
                return r;

        op->job = op->request.call.job;
        op->step = op->request.call.step;
        op->by = op->request.call.by;
        if (op->job ? !job_id_is_valid(op->job) : needs_job)
                return fail(reterr, -EINVAL, "'%s' is not a valid job ID", SHORT(op->job ?: ""));
        if (op->step ? !step_is_valid(op->step) : (op->method->flags & METHOD_CHANGES) != 0)
                return fail(reterr, -EINVAL, "'%s' is not a valid step name", SHORT(op->step ?: ""));

        if (op->request.call.timeout > TIMEOUT_MAX)
                return fail(reterr, -EINVAL, "the timeout of a call must be at most six hours");
        if (op->by && address_check(op->by) < 0)
                return fail(reterr, -EINVAL, "'%s' is not a valid host address", SHORT(op->by));

        /* Only a method that runs as a process can still be running when the same call comes again. */
        if (!op->method->run)
                make_digest(op);
        return 0;
}

/* The newest answer to AdminUser, which a preflight asks for: finding out takes too long to repeat for each step. */
static void attach_admin_user(HostOperation *op) {
        if ((op->method->flags & METHOD_ADMIN) && !(op->method->flags & METHOD_TELLS_ADMIN) && op->host->admin.user)
                host_call_add(op->json, &(HostCall){ .admin = &op->host->admin });
}

/* ---- life ---- */

static void host_process_done(HostProcess *p) {
        sd_event_source_unref(p->exit);
        sd_event_source_unref(p->timer);
        closep(&p->output);
        if (p->pid > 0) {
                (void) kill(p->pid, SIGKILL);
                (void) waitpid(p->pid, NULL, 0);
        }
}

HostOperation *host_operation_free(HostOperation *op) {
        if (!op)
                return NULL;
        for (size_t i = 0; i < op->n_callers; i++)
                sd_bus_message_unref(op->callers[i]);
        host_process_done(&op->process);
        host_request_done(&op->request);
        json_decref(op->json);
        json_decref(op->answer);
        free(op->to_send.iov_base);
        free(op->why);
        free(op);
        return NULL;
}

int host_operation_new(HostService *h, const HostMethod *method, sd_bus_message *m, HostOperation **ret,
                       Error **reterr) {
        _cleanup_(host_operation_freep) HostOperation *op = xcalloc(1, sizeof(HostOperation));
        int r;

        *op = (HostOperation){ .host = h, .method = method, .process = { .output = -EBADF } };
        r = read_host_request(op, m, reterr);
        if (r < 0)
                return r;

        attach_admin_user(op);
        *ret = TAKE_PTR(op);
        return 0;
}

void host_operation_unlink(HostOperation *op) {
        for (HostOperation **i = &op->host->operations; *i; i = &(*i)->next)
                if (*i == op) {
                        *i = op->next;
                        return;
                }
}

/* ---- answers ---- */

static int send_answer(HostOperation *op, sd_bus_message *caller) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        if (!op->answer)
                op->answer = json_object();
        r = json_encode(op->answer, JSON_COMPACT, &text, &op->why);
        if (r < 0)
                return r;

        r = sd_bus_message_new_method_return(caller, &m);
        if (r < 0)
                return r;

#if HAVE_SD_BUS_MESSAGE_SENSITIVE
        r = sd_bus_message_sensitive(m);
        if (r < 0)
                return r;

#endif
        r = sd_bus_message_append(m, "s", text);
        if (r < 0)
                return r;

        if (op->method->carries_bytes) {
                r = sd_bus_message_append_array(m, 'y', op->to_send.iov_base, op->to_send.iov_len);
                if (r < 0)
                        return r;
        }

        return sd_bus_send(NULL, m, NULL);
}

/* The problem follows the message as a second argument. */
static int send_error(sd_bus_message *call, const char *name, const Error *error) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        _cleanup_json_ json_t *json = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        if (error_is_plain(error))
                return sd_bus_reply_method_errorf(call, name, "%s", error->text);

        json = record_write(problem_type(), error);
        r = json_encode(json, JSON_COMPACT, &text, NULL);
        if (r < 0)
                return r;

        r = sd_bus_message_new_method_errorf(call, &m, name, "%s", error->text);
        if (r < 0)
                return r;

        r = sd_bus_message_append(m, "s", text);
        if (r < 0)
                return r;

        return sd_bus_send(NULL, m, NULL);
}

static void answer_all(HostOperation *op, int r) {
        const char *name = op->error_name ?: DHETCD_ERROR_FAILED;

        for (size_t i = 0; i < op->n_callers; i++) {
                int k = r >= 0 ? send_answer(op, op->callers[i]) : r;

                if (k >= 0)
                        continue;
                /* A caller without an answer would wait for ever. */
                if (send_error(op->callers[i], name, CAUSE(op->why, k)) < 0)
                        (void) sd_bus_reply_method_errorf(op->callers[i], name, "%s failed: %s", op->method->name,
                                                          strerror(-k));
        }
}

void host_operation_end(HostOperation *op, int r) {
        host_operation_unlink(op);
        /* On the job's own host its worker logs it. */
        if (r < 0 && (op->method->flags & METHOD_CHANGES) && !(op->by && address_is_local(op->by) > 0))
                host_operation_event(op, EVENT_CALL_FAILED, LOG_WARNING, NULL, "%s failed: %s", op->method->name,
                                     error_text(op->why, r));
        HOST_FAILPOINT(op, "after-done");
        if (op->method->flags & METHOD_TELLS_ADMIN) {
                admin_user_answer_done(&op->host->admin);
                if (r >= 0)
                        r = admin_user_answer_read(op->answer, &op->host->admin, &op->why);
        }
        answer_all(op, r);
        host_operation_free(op);
}

int host_operation_refuse(HostOperation *op, const char *fmt, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        text = format_args(fmt, ap);
        va_end(ap);
        op->error_name = DHETCD_ERROR_REFUSED;
        return fail(&op->why, -EINVAL, "%s", text);
}

/* ---- logging ---- */

void host_operation_event(HostOperation *op, EventKind kind, int priority, const char *after, const char *fmt, ...) {
        _cleanup_(portable_plan_done) PortablePlan plan = {};
        char address[256];
        EventContext context = { .job = op->job, .step = op->step, .host = host_own_address(address), .after = after };
        va_list ap;

        /* On the job's own host, the worker already reports under the job's units. */
        if (op->job && host_plan_find(op->job, &plan) && address_is_local(plan.coordinator) <= 0)
                context.job_units = plan.job.units;
        context.requester = portable_plan_requester(&plan).user;
        context.reason = portable_plan_requester(&plan).reason;

        va_start(ap, fmt);
        log_event_args(kind, priority, &context, fmt, ap);
        va_end(ap);
}
