/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TryScripts: runs the generator and then the packager on a member, and discards all that they write. It needs neither
 * a lock nor a job.
 *
 * The work is done in a unit like that of Generate, because dhetcdd's own sandbox hides files that the scripts may
 * need. That unit removes its directory when it stops, even if it or dhetcdd is killed. After a power cut,
 * systemd-tmpfiles does. */

#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/package-nodes.h"
#include "host/edit-config.h"
#include "host/scripts/script-cause.h"
#include "host/scripts/script.h"
#include "protocol/job-kind.h"
#include "protocol/method-files.h"
#include "systemd/transient-unit.h"
#include "unpack.h"

#define ID_VARIABLE "DHETCD_SCRIPT_TRIAL"
#define DIRECTORY DHETCD_STATE_DIR "/script-trial.%s" /* contrib/tmpfiles.conf has this name too */
#define DEFAULT_STEP "trial"
#define UNIT_GRACE (45 * USEC_PER_SEC) /* for copying, and for stopping a script that has timed out */
#define RESULT_SIZE_MAX ((size_t) 64 * 1024)

/* ---- in the unit ---- */

static int try_generator(const Call *c, Error **reterr) {
        const GenerateRequest *request = &c->request.generate;
        _cleanup_(package_info_freep) PackageInfo *package = NULL;
        _cleanup_free_ char *path = call_package_path(c);
        _cleanup_free_ Error *why = NULL;
        int r;

        r = generate_run(c, /* ret= */ NULL, reterr);
        if (r < 0)
                return r;

        r = package_inspect(path, &package, reterr);
        if (r < 0)
                return r;

        r = package_check_nodes(package, request->cluster_id, request->servers, &why);
        if (r < 0)
                return fail(reterr, r, "config_generator.sh succeeded, but %s", CAUSE(why, r));
        return 0;
}

static int try_packager(const Call *c, const Stage *stage, Error **reterr) {
        const uint64_t *deadline = c->userdata;

        return unpack_try_packager(c, stage, c->request.try_scripts.number, *deadline, reterr);
}

/* Turns a script's failure into the answer. If the script could not be run, the call fails instead. */
static int report_failure(int error, const Error *why, bool of_packager, uint64_t deadline, json_t **ret,
                          Error **reterr) {
        _cleanup_free_ Error *problem = NULL;
        char *const *lines;

        if (!script_has_run(&lines) || error == -ENOSPC)
                return fail_with(reterr, error, why);

        problem = error_new("%s", CAUSE(why, error));
        script_add_evidence(&problem);

        /* The generator has run as it does in a job. The packager was isolated, and only -EREMOTEIO means that it has
         * failed itself. */
        *ret = try_scripts_answer_write(&(TryScriptsAnswer){
                .problem = problem,
                .of_packager = of_packager,
                .certain = !of_packager || (error == -EREMOTEIO && script_output_is_conclusive(lines)),
                .timed_out = now_boot() >= deadline,
        });
        return 0;
}

static int try_in_directory(const Call *outer, const char *id, json_t **ret, Error **reterr) {
        _cleanup_free_ char *dir = format(DIRECTORY, id);
        uint64_t deadline = now_boot() + call_timeout(outer);
        _cleanup_free_ Error *why = NULL;
        Call c = *outer;
        int r;

        c.dir = dir;
        c.job = outer->job ?: id;
        c.step = outer->step ?: DEFAULT_STEP;
        c.request.generate = *outer->request.try_scripts.generate;
        c.userdata = &deadline;

        r = mkdir_durable(dir, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", dir, strerror(-r));

        r = try_generator(&c, &why);
        if (r < 0)
                return report_failure(r, why, /* of_packager= */ false, deadline, ret, reterr);

        r = stage_try(&c, try_packager, &why);
        if (r < 0)
                return report_failure(r, why, /* of_packager= */ true, deadline, ret, reterr);

        return 0;
}

/* ---- outside the unit ---- */

static int run_trial_unit(const Call *c, const char *id, const char *request, char **ret_output, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        _cleanup_free_ char *unit = format(METHOD_UNIT, id, DEFAULT_STEP, c->method), *dir = format(DIRECTORY, id),
                            *variable = format(ID_VARIABLE "=%s", id);
        const TransientUnit u = {
                .name = unit,
                .description = "Trying the Deephaven scripts on copies",
                .argv = (const char *const[]){ program, c->method, NULL },
                .stop_argv = (const char *const[]){ "/bin/rm", "-rf", dir, NULL },
                .environment = (const char *const[]){ variable, NULL },
                .start_timeout = call_timeout(c) + UNIT_GRACE,
                .writable = (char *const[]){ (char *) DHETCD_STATE_DIR, NULL },
        };

        return transient_unit_capture(c->bus, u, request, u.start_timeout, RESULT_SIZE_MAX, ret_output, reterr);
}

int try_scripts_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *request = NULL, *output = NULL;
        _cleanup_json_ json_t *result = NULL;
        const char *own_id = getenv(ID_VARIABLE);
        char id[JOB_ID_DIGITS + 1];
        int r;

        if (own_id)
                return try_in_directory(c, own_id, ret, reterr);

        r = job_random_id(id);
        if (r < 0)
                return r;

        host_call_add(c->json, &(HostCall){ .host = c->address });
        r = json_encode(c->json, JSON_COMPACT, &request, reterr);
        if (r < 0)
                return r;

        r = run_trial_unit(c, id, request, &output, reterr);
        if (r < 0)
                return r;

        result = json_loads(output, 0, NULL);
        return method_answer(result, ret, reterr);
}
