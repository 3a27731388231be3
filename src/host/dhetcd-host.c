/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd-host METHOD, started by dhetcdd, and dhetcd-host METHOD JOB STEP, its transient unit; see method.h. */

#include "method.h"

#include "basic/error.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/secrets.h"
#include "defrag-copy.h"
#include "disk/lock-file.h"
#include "disk/own-address.h"
#include "host/connections/accept-probe.h"
#include "host/connections/closer.h"
#include "host/scripts/script.h"
#include "protocol/method-files.h"
#include "put-back.h"
#include "systemd/unit-run.h"
#include "txn/snapshot.h"

typedef struct Method {
        const char *name;
        int (*run)(const Call *c, json_t **ret, Error **reterr);
} Method;

#define ENTRY(name, function, flags) { #name, function##_run },
static const Method methods[] = { HOST_PROCESS_METHODS(ENTRY) };
#undef ENTRY

static const Method *find_process_method(const char *name) {
        for (size_t i = 0; i < ELEMENTSOF(methods); i++)
                if (streq(methods[i].name, name))
                        return methods + i;
        return NULL;
}

static void call_done(Call *c) {
        bus_close_with_event(c->bus);
        host_request_done(&c->request);
        portable_plan_done(&c->plan);
        json_decref(c->json);
        admin_user_done(&c->admin);
        free(c->dir);
}

static void on_file_change(const char *path, const char *before, const char *after, bool undo, void *userdata) {
        const Call *c = userdata;
        EventContext context = call_context(c);

        context.job_units = c->plan.job.units;
        if (!file_has_secret(path)) {
                context.before = before;
                context.after = after;
        }
        log_file_change(context, path, before, after, undo);
}

static int run_method(Call *c, bool is_unit, json_t **ret, Error **reterr) {
        const Method *method = find_process_method(c->method);
        int r;

        if (!method)
                return fail(reterr, -ENOSYS, "unknown method %s", c->method);

        r = host_request_read(c->method, c->json, &c->request, reterr);
        if (r < 0)
                return r;

        c->flags = method_flags(c->method);
        c->job = c->request.call.job;
        c->step = c->request.call.step;
        c->dir = c->job ? format("%s/%s", DHETCD_HOST_DIR, c->job) : NULL;
        /* A unit cannot ask for addresses. */
        (void) snprintf(c->address, sizeof(c->address), "%s",
                        c->request.call.host ?: host_own_address((char[256]){ "" }));
        if (c->job)
                (void) host_plan_find(c->job, &c->plan);
        snapshot_set_observer(on_file_change, c);

        r = bus_open_with_event(&c->bus, reterr);
        if (r < 0)
                return r;
        if ((c->flags & METHOD_CHANGES) && !is_unit)
                return call_run_unit(c, ret, reterr);
        if (c->flags & METHOD_ADMIN) {
                r = admin_user_read(c->bus, c->request.call.admin, &c->admin, reterr);
                if (r < 0)
                        return r;
        }

        r = method->run(c, ret, reterr);
        if (r < 0)
                return r;

        return json_check_text(*ret, reterr);
}

static json_t *make_result(int error, const json_t *answer, const Error *why) {
        _cleanup_json_ json_t *empty = json_object();
        _cleanup_free_ Error *problem = NULL;

        if (error >= 0)
                return method_result_write(&(MethodResult){ .answer = answer ?: empty });

        problem = error_copy(CAUSE(why, error));

        script_add_evidence(&problem);
        return method_result_write(&(MethodResult){ .error = error, .why = problem->text, .problem = problem });
}

int main(int argc, char *argv[]) {
        bool is_unit = argc == 4;
        _cleanup_(method_files_done) MethodFiles files = {};
        _cleanup_json_ json_t *answer = NULL, *result = NULL;
        _cleanup_(call_done) Call c = {};
        _cleanup_free_ Error *why = NULL, *unwritten = NULL;
        int r;

        if (argc >= 4 && streq(argv[1], "exec"))
                return script_exec(argv[2], argv + 3);
        if (argc == 4 && streq(argv[1], "accepts"))
                return accept_probe_main(argv[2], argv[3]);
        if (argc == 7 && streq(argv[1], "close"))
                return closer_main(argv[2], argv[3],
                                   &(EventContext){ .job = argv[4], .step = argv[5], .host = argv[6] });
        if (argc == 5 && streq(argv[1], "defrag"))
                return defrag_copy_main(argv[2], argv[3], argv[4]);
        if (argc == 4 && streq(argv[1], "put-back"))
                return put_back_main(argv[2], argv[3]);
        if (argc != 2 && !is_unit) {
                fprintf(stderr, "Usage: dhetcd-host METHOD [JOB STEP]\n"
                                "       dhetcd-host exec DEVICE SCRIPT [ARGUMENT]...\n"
                                "       dhetcd-host close UID URLS JOB STEP HOST\n"
                                "       dhetcd-host defrag check|run DATA-DIR PROGRAM\n"
                                "       dhetcd-host put-back JOB STEP\n"
                                "Started by dhetcdd; see dhetcdd(8).\n");
                return 2;
        }
        c.method = argv[1];
        if (is_unit) { /* A unit finds its request in a file. */
                files = method_files(argv[2], argv[3], c.method);
                r = json_file_read(files.request, &c.json, &why);
        } else
                r = method_read_fd(STDIN_FILENO, &c.json, &why);
        if (r >= 0)
                r = run_method(&c, is_unit, &answer, &why);

        result = make_result(r, answer, why);
        if (is_unit)
                CALL_FAILPOINT(&c, "ended");
        r = is_unit ? json_file_write(files.result, result, &unwritten)
                    : method_write_fd(STDOUT_FILENO, result, &unwritten);
        if (r >= 0)
                return EXIT_SUCCESS;
        /* Then whoever waits reads the last line of the journal. */
        fprintf(stderr, "%s\n", error_text(why ?: unwritten, r));
        return EXIT_FAILURE;
}
