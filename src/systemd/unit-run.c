/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-run.h"

#include <signal.h>
#include <systemd/sd-event.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "signal-sender.h"
#include "unit-failure.h"

#define TIMEOUT_MAX (7 * 24 * 3600 * USEC_PER_SEC)
#define QUERY_PAUSE (250 * USEC_PER_MSEC) /* after a query that systemd has not answered */

/* ---- systemd's words ---- */

int unit_job_result_check(const char *result, const char **ret_meaning) {
        static const struct {
                const char *result;
                int error;
                const char *meaning;
        } table[] = {
                { "done", 0, "done" },
                { "canceled", -ECANCELED, "canceled by another job or by an operator" },
                { "timeout", -ETIMEDOUT, "the unit timed out" },
                { "failed", -EIO, "failed" },
                { "dependency", -EIO, "a unit that it depends on failed" },
                { "skipped", -ENOEXEC, "the operation does not apply to the unit in its present state" },
                { "invalid", -ENOEXEC, "the unit does not support this operation" },
                { "assert", -EPROTO, "an assertion of the unit failed" },
                { "unsupported", -EOPNOTSUPP, "not supported by this system" },
                { "collected", -ECANCELED, "the unit was unloaded" },
                { "once", -ENOEXEC, "the unit may be started only once per boot" },
                { "frozen", -EDEADLK, "the unit is frozen" },
                { "concurrency", -EBUSY, "the unit's slice has reached its limit of running units" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                if (streq(table[i].result, result)) {
                        *ret_meaning = table[i].meaning;
                        return table[i].error;
                }

        *ret_meaning = "a result that this version of dhetcd does not know";
        return -EPROTO;
}

static int error_of_call(const sd_bus_error *e, int r) {
        static const struct {
                const char *name;
                int error;
        } table[] = {
                { "org.freedesktop.systemd1.UnitExists", -EEXIST },  { "org.freedesktop.systemd1.NoSuchUnit", -ENOENT },
                { "org.freedesktop.systemd1.NoSuchJob", -ENXIO },    { "org.freedesktop.systemd1.LoadFailed", -EIO },
                { "org.freedesktop.systemd1.UnitMasked", -ERFKILL },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                if (sd_bus_error_has_name(e, table[i].name))
                        return table[i].error;
        return r;
}

/* ---- asking ---- */

/* Prepares a call to one of systemd's methods. */
static int new_call(sd_bus *bus, const char *method, sd_bus_message **ret, const char *types, ...) {
        va_list ap;
        int r;

        r = sd_bus_message_new_method_call(bus_current(bus), ret, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                           method);
        if (r < 0 || !*types)
                return r;

        va_start(ap, types);
        r = sd_bus_message_appendv(*ret, types, ap);
        va_end(ap);
        return r;
}

int unit_call(sd_bus *bus, sd_bus_message *call, const char *unit, uint64_t timeout, sd_bus_message **ret,
              Error **reterr) {
        _cleanup_(sd_bus_error_free) sd_bus_error e = SD_BUS_ERROR_NULL;
        sd_bus *connection = bus_current(bus);
        int r;

        r = sd_bus_call(connection, call, timeout > 0 ? timeout : 1, &e, ret); /* 0 would be sd-bus' own */
        if (r >= 0)
                return 0;

        r = bus_was_lost(connection, &e) ? -ECONNRESET : error_of_call(&e, r);
        return fail(reterr, r, "%s: %s", unit, e.message ?: strerror(-r));
}

/* The job that is waited for. */
typedef struct Wait {
        const char *unit;
        uint64_t end;
        const char *path; /* valid only in send_and_wait() */
        uint32_t job;     /* the ID of the job; 0 until systemd has answered the request */
        char *result;     /* NULL: it has not ended */
} Wait;

static void wait_done(Wait *w) {
        free(w->result);
}

static int on_job_removed(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        const char *path, *unit, *result;
        Wait *w = userdata;
        uint32_t id;

        if (!signal_is_authentic(m))
                return 0;

        if (!w->result && sd_bus_message_read(m, "uoss", &id, &path, &unit, &result) >= 0 && streq(path, w->path))
                w->result = xstrdup(result);
        return 0;
}

static int wait_for(sd_bus *bus, const Wait *w, uint64_t end) {
        int r = 0;

        while (r >= 0 && !w->result) {
                uint64_t now = now_boot();

                if (now >= end)
                        return -ETIMEDOUT;
                if (sd_bus_is_open(bus) <= 0)
                        return -ECONNRESET;
                r = sd_event_run(sd_bus_get_event(bus), end - now);
        }
        return r;
}

static int explain_job_result(sd_bus *bus, const char *unit, const char *result, uint64_t begun, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ char *text = NULL;
        const char *meaning;
        int r;

        r = unit_job_result_check(result, &meaning);
        if (r >= 0 || !reterr)
                return r;
        if (!streq(result, "failed"))
                return fail(reterr, r, "%s: the job ended with \"%s\": %s", unit, result, meaning);

        /* Of a unit that is no longer loaded, the journal may still have the reason. */
        if (unit_read_state(bus, unit, &state, NULL) < 0 || state.started == 0)
                state.started = begun;

        text = unit_failure_text(unit, &state);
        return fail(reterr, r, "%s", text);
}

/* The match is there before the call: a job that has ended before its path is known has its signal in the queue of the
 * bus. systemd sends signals only where somebody has subscribed; to subscribe again is an error that says just that. */
static int subscribe(sd_bus *connection, Wait *w, sd_bus_slot **ret) {
        int r;

        r = sd_bus_match_signal(connection, ret, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "JobRemoved",
                                on_job_removed, w);
        if (r < 0)
                return r;

        return sd_bus_call_method_async(connection, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "Subscribe",
                                        NULL, NULL, NULL);
}

static int send_and_wait(sd_bus *bus, sd_bus_message *call, Wait *w, Error **reterr) {
        _cleanup_(sd_bus_unrefp) sd_bus *connection = sd_bus_ref(bus_current(bus));
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        _cleanup_(sd_bus_slot_unrefp) sd_bus_slot *slot = NULL;
        uint64_t now = now_boot();
        int r;

        r = subscribe(connection, w, &slot);
        if (r < 0)
                return fail(reterr, bus_was_lost(connection, NULL) ? -ECONNRESET : r,
                            "systemd cannot be queried about %s: %s", w->unit, strerror(-r));

        r = unit_call(bus, call, w->unit, w->end > now ? w->end - now : 0, &reply, reterr);
        if (r < 0)
                return r;

        r = sd_bus_message_read(reply, "o", &w->path);
        if (r < 0)
                return fail(reterr, r, "%s: systemd's answer is invalid: %s", w->unit, strerror(-r));

        w->job = (uint32_t) strtoul(basename(w->path), NULL, 10);
        r = wait_for(connection, w, w->end);
        if (r < 0)
                return fail(reterr, r, "%s: waiting for the result failed: %s", w->unit, strerror(-r));
        return 0;
}

/* ---- after a restart of the bus ---- */

const char *unit_infer_job_result(const char *method, bool accepted, const UnitState *state) {
        if (streq(method, "StopUnit"))
                return unit_has_processes(state) ? NULL : "done";
        if (streq(state->load_state, "not-found"))
                return NULL;

        /* The state of a permanent unit may be older than a request that never arrived. */
        if (!accepted && !streq(method, "StartTransientUnit"))
                return NULL;
        if (streq(state->active_state, "active"))
                return "done";
        if (!streq(state->result, "success"))
                return "failed";
        return streq(state->type, "oneshot") && state->exec_main_code == CLD_EXITED ? "done" : "canceled";
}

/* Pauses before a failed query is repeated. The event loop keeps running, because it may be reading the unit's output.
 * Returns false if the time is up, or if the bus has not come back. */
static bool pause_before_query(sd_bus *bus, uint64_t end) {
        _cleanup_(sd_bus_unrefp) sd_bus *connection = sd_bus_ref(bus_current(bus));

        if (now_boot() + QUERY_PAUSE >= end || sd_bus_is_open(connection) <= 0)
                return false;

        (void) wait_for(connection, &(Wait){}, now_boot() + QUERY_PAUSE);
        return true;
}

int unit_await_state(sd_bus *bus, const char *unit, uint64_t end, UnitState *ret, Error **reterr) {
        for (;;) {
                _cleanup_free_ Error *why = NULL;
                int r;

                r = unit_read_state(bus, unit, ret, &why);
                if (r >= 0)
                        return 0;
                if (!pause_before_query(bus, end))
                        return fail_with(reterr, r, why);
        }
}

/* Waits until the unit has no job, and then infers the result from its state. If the unit still has the requested job,
 * the result of that job is used instead. A failed query says nothing about the unit, and is repeated. */
static int resume_wait(sd_bus *bus, const char *method, Wait *w, Error **reterr) {
        const bool needs_reference = streq(method, "StartTransientUnit");
        const uint32_t requested = w->job;
        bool is_held = false;
        int r;

        do {
                _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
                _cleanup_(unit_state_done) UnitState state = {};

                /* The reference that keeps an ended unit loaded belonged to the lost connection. systemd counts
                 * references, so each connection takes only one. */
                if (needs_reference && !is_held)
                        is_held = unit_hold(bus, w->unit);

                r = unit_read_state(bus, w->unit, &state, NULL);
                if (r < 0 && pause_before_query(bus, w->end))
                        continue;
                if (r < 0)
                        break;
                if (state.job == 0) {
                        w->result = copy_or_null(unit_infer_job_result(method, requested != 0, &state));
                        break;
                }

                r = new_call(bus, "GetJob", &call, "u", state.job);
                if (r < 0)
                        break;

                r = send_and_wait(bus, call, w, reterr);
                if (w->result && state.job == requested)
                        return 0;
                if (r == -ECONNRESET)
                        is_held = false;
                else if (r < 0 && r != -ENXIO && !pause_before_query(bus, w->end)) /* -ENXIO: the job has ended */
                        return r;

                free(TAKE_PTR(w->result));
        } while (now_boot() < w->end);

        if (!w->result)
                return fail(reterr, -ECONNRESET, "the result of %s is unknown, because the system bus was lost",
                            w->unit);
        return 0;
}

/* ---- requests ---- */

int unit_run(sd_bus *bus, sd_bus_message *call, const char *unit, uint64_t timeout, char **ret_result, Error **reterr) {
        _cleanup_(wait_done) Wait w = { unit, now_boot() + (timeout < TIMEOUT_MAX ? timeout : TIMEOUT_MAX) };
        _cleanup_free_ Error *why = NULL;
        uint64_t begun = now_real();
        int r;

        r = send_and_wait(bus, call, &w, &why);
        if (r == -ECONNRESET)
                r = resume_wait(bus, sd_bus_message_get_member(call), &w, &why);
        if (ret_result)
                *ret_result = copy_or_null(r == -ETIMEDOUT ? "timeout" : w.result);
        if (r < 0)
                return fail_with(reterr, r, why);

        return explain_job_result(bus, unit, w.result, begun, reterr);
}

bool unit_hold(sd_bus *bus, const char *unit) {
        return sd_bus_call_method(bus_current(bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "RefUnit", NULL,
                                  NULL, "s", unit) >= 0;
}

void unit_release(sd_bus *bus, const char *unit) {
        (void) sd_bus_call_method_async(bus_current(bus), NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                        "UnrefUnit", NULL, NULL, "s", unit);
}

int unit_run_verb(sd_bus *bus, const char *method, const char *unit, uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = new_call(bus, method, &call, "ss", unit, "replace");

        return r < 0 ? r : unit_run(bus, call, unit, timeout, NULL, reterr);
}

void unit_reset_failed(sd_bus *bus, const char *unit) {
        (void) sd_bus_call_method(bus_current(bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ResetFailedUnit",
                                  NULL, NULL, "s", unit);
}

int unit_run_attach(sd_bus *bus, uint32_t id, const char *unit, uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = new_call(bus, "GetJob", &call, "u", id);

        return r < 0 ? r : unit_run(bus, call, unit, timeout, NULL, reterr);
}

int unit_run_enable(sd_bus *bus, bool enable, const char *unit, uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = enable ? new_call(bus, "EnableUnitFiles", &call, "asbb", 1, unit, /* runtime= */ 0, /* force= */ 0)
                       : new_call(bus, "DisableUnitFiles", &call, "asb", 1, unit, /* runtime= */ 0);

        if (r >= 0)
                r = unit_call(bus, call, unit, timeout, NULL, reterr);
        return r < 0 ? r : unit_run_reload(bus, timeout, reterr);
}

int unit_run_reload(sd_bus *bus, uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = new_call(bus, "Reload", &call, "");

        return r < 0 ? r : unit_call(bus, call, "reload of unit files", timeout, NULL, reterr);
}
