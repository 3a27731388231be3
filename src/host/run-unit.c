/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A call that changes this host, as a transient unit: its request and its result are files. Where one of that name runs
 * already, since whoever started it has died, it is waited for. */

#include <time.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "method.h"
#include "protocol/method-files.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-state.h"
#include "writable.h"

#define GRACE (60 * USEC_PER_SEC) /* beside the time that its scripts and units may take */
#define PAUSE_NSEC 10000000
#define EXISTS_TIMEOUT (5 * USEC_PER_SEC)

/* ---- the unit ---- */

static void pause_shortly(void) {
        (void) nanosleep(&(struct timespec){ .tv_nsec = PAUSE_NSEC }, NULL);
}

/* ---- the end ---- */

static int read_result(const MethodFiles *files, const char *unit, const Error *how, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *result = NULL;
        int r = json_file_read(files->result, &result, reterr);

        if (r == -ENOENT)
                return fail(reterr, -EIO, "dhetcd-host exited without a result: %s", how,
                            advise("For details, run", "journalctl -u %s", unit));
        if (r < 0)
                return r;
        return method_answer(result, ret, reterr);
}

/* Returns 1, or 0 if the unit of the earlier call has ended without executing the request, or has lost track of
 * one of its own units in a restart of the bus. */
static int wait_for_earlier_call(const Call *c, const MethodFiles *files, const char *unit, uint32_t job, json_t **ret,
                                 Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_run_attach(c->bus, job, unit, call_timeout(c) + GRACE, &why);
        if ((r >= 0 || r == -ENXIO) && path_exists(files->result) == 0)
                return 0;

        r = read_result(files, unit, why ?: PLAIN("waiting for its unit failed"), ret, reterr);
        if (r == -ECONNRESET)
                return 0;
        if (r < 0)
                return r;

        return 1;
}

/* ---- all of it ---- */

/* The files are those of the newest call of this method in this step, which may have had a different request. */
static bool is_same_request(const Call *c, const MethodFiles *files) {
        _cleanup_json_ json_t *stored = NULL, *before = NULL, *now = NULL;

        if (json_file_read(files->request, &stored, NULL) < 0)
                return false;

        before = host_request_identity(stored);
        now = host_request_identity(c->json);
        return json_equal(before, now);
}

/* PID 1 may not yet have unloaded an ended unit of the same name. */
static int run_method_unit(const Call *c, const MethodFiles *files, const char *unit, json_t **ret, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        _cleanup_free_ char *title = format("dhetcd %s, step %s: %s", c->job, c->step, c->method);
        uint64_t deadline = now_boot() + EXISTS_TIMEOUT;
        _cleanup_strv_ char **writable = NULL;
        int r;

        r = call_find_writable(c, &writable, reterr);
        if (r < 0)
                return r;

        const TransientUnit u = {
                .name = unit,
                .description = title,
                .type = "oneshot",
                .argv = (const char *const[]){ program, c->method, c->job, c->step, NULL },
                .start_timeout = call_timeout(c) + GRACE,
                .writable = writable,
        };
        for (;;) {
                _cleanup_free_ char *result = NULL;
                _cleanup_free_ Error *why = NULL;

                r = transient_unit_run(c->bus, &u, call_timeout(c) + GRACE, &result, &why);
                if (r == -EEXIST && now_boot() < deadline) {
                        pause_shortly();
                        continue;
                }
                if (r < 0 && r != -ENXIO && r != -ECONNRESET && !result)
                        return fail(reterr, r, "%s cannot be started: %s", unit, CAUSE(why, r));

                unit_release(c->bus, unit);
                return read_result(files, unit, why ?: PLAIN("its unit was stopped"), ret, reterr);
        }
}

/* Whether an earlier success answers the same call. A unit that was started or stopped may have changed since. */
static bool is_replayed(const Call *c) {
        const char *verb = c->request.manage_unit.verb;

        if (streq(verb, "start") || streq(verb, "stop"))
                return false;
        return (c->flags & METHOD_REPLAYED) || c->request.configure.check;
}

/* Looks up the result of an earlier, identical call. Returns 1, or 0 if the call has to be executed. */
static int find_earlier(const Call *c, const MethodFiles *files, const char *unit, json_t **ret, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_json_ json_t *result = NULL;
        int r;

        if (!is_same_request(c, files))
                return 0;
        r = unit_read_state(c->bus, unit, &state, reterr);
        if (r < 0)
                return r;
        if (state.job != 0)
                return wait_for_earlier_call(c, files, unit, state.job, ret, reterr);
        if (!is_replayed(c))
                return 0;
        r = json_file_read(files->result, &result, NULL);
        return r >= 0 && method_answer(result, ret, NULL) >= 0;
}

static int make_folder(const Call *c, Error **reterr) {
        _cleanup_free_ char *folder = format("%s/" CALLS_FOLDER, c->dir);
        int r = mkdir_durable(folder, 0700);

        return r < 0 ? fail(reterr, r, "%s cannot be created: %s", folder, strerror(-r)) : 0;
}

int call_run_unit(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *unit = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(method_files_done) MethodFiles files = method_files(c->job, c->step, c->method);
        int r;

        host_call_add(c->json, &(HostCall){ .host = c->address, .again = path_exists(files.request) != 0 });

        r = find_earlier(c, &files, unit, ret, reterr);
        if (r != 0)
                return r < 0 ? r : 0;

        r = make_folder(c, reterr);
        if (r < 0)
                return r;

        /* First of all: a call that dies before it has begun would be answered by an earlier one. */
        r = unlink_durable(files.result);
        if (r < 0)
                return r;

        r = json_file_write(files.request, c->json, reterr);
        if (r < 0)
                return r;

        CALL_FAILPOINT(c, "stored");
        return run_method_unit(c, &files, unit, ret, reterr);
}
