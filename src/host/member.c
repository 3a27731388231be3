/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "disk/lock-file.h"
#include "host/connections/closer-unit.h"
#include "host/scripts/join-failure.h"
#include "member-ready.h"
#include "stop-calls.h"
#include "systemd/journal.h"
#include "systemd/unit-dependents.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"
#include "unit-files.h"

#define UNIT_DIR "/etc/systemd/system"
#define LINES_MAX 8U
#define UNDO_PATIENCE (10 * USEC_PER_SEC) /* without a quorum etcd is never ready: it is enough that it has begun */
#define DEPENDENTS_PATIENCE (3 * USEC_PER_SEC) /* for all of them; systemd goes on starting them afterwards */
#define QUEUE_TIMEOUT (250 * USEC_PER_MSEC)

/* ---- failures ---- */

/* systemd's own lines name the unit or its job, and repeat what the unit's state says. */
static const char *last_line_of_etcd(char *const *lines) {
        for (size_t i = strv_length(lines); i > 0; i--)
                if (!strstr(lines[i - 1], DH_ETCD_UNIT) && !strstr(lines[i - 1], "Failed to start"))
                        return lines[i - 1];
        return NULL;
}

static int fail_with_lines(const char *verb, uint64_t begun, int error, const Error *why, Error **reterr) {
        _cleanup_free_ Error *complaints = NULL;
        _cleanup_strv_ char **lines = NULL;

        if (error == -ECONNRESET) /* The result is unknown, and the call is repeated. */
                return fail_with(reterr, error, why);

        complaints = join_failure_text(begun);
        if (complaints)
                return fail(reterr, -EIO, "%s failed: %s. %s", verb, CAUSE(why, error), complaints,
                            advise("For details, run", "journalctl -u dh-etcd"));
        if (journal_read_unit(DH_ETCD_UNIT, begun, LINES_MAX, &lines) < 0 || !lines)
                return fail(reterr, -EIO, "%s failed: %s", verb, CAUSE(why, error),
                            advise("For details, run", "journalctl -u dh-etcd"));

        return fail(reterr, -EIO, "%s failed: %s. Its journal has %s", verb, CAUSE(why, error),
                    quote_lines(/* host= */ NULL, DH_ETCD_UNIT, lines, last_line_of_etcd(lines)),
                    advise("For details, run", "journalctl -u dh-etcd"));
}

static int check_installed(const UnitState *unit, Error **reterr) {
        if (streq(unit->load_state, "not-found"))
                return fail(reterr, -ENOENT, "%s is not installed on this host", DH_ETCD_UNIT,
                            advise("Run", "%s", DH_ENABLE_SYSTEMD));
        return 0;
}

/* ---- the units that stop with the member ---- */

static uint64_t time_left(uint64_t deadline) {
        uint64_t now = now_boot();

        return now + QUEUE_TIMEOUT < deadline ? deadline - now : QUEUE_TIMEOUT;
}

static int note_dependents(const Call *c, Error **reterr) {
        _cleanup_strv_ char **units = NULL;
        int r;

        r = unit_list_dependents(c->bus, DH_ETCD_UNIT, &units, reterr);
        if (r < 0)
                return r;

        return stopped_units_add(units, reterr);
}

static void start_dependent(const Call *c, const char *unit, uint64_t deadline) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_run_verb(c->bus, "StartUnit", unit, time_left(deadline), &why);
        if (r >= 0)
                call_event(c, EVENT_UNIT_CHANGED, LOG_INFO, "%s, which stops with %s, runs again", unit, DH_ETCD_UNIT);
        else if (r == -ETIMEDOUT)
                call_event(c, EVENT_WARNING, LOG_WARNING,
                           "%s was stopped with %s, and is still starting. The status of %s has the details", unit,
                           DH_ETCD_UNIT, unit);
        else
                call_event(c, EVENT_WARNING, LOG_WARNING,
                           "%s was stopped with %s, and cannot be started again (%s). The status of %s has the details",
                           unit, DH_ETCD_UNIT, error_text(why, r), unit);
}

static int start_dependents(const Call *c, Error **reterr) {
        _cleanup_(stopped_units_done) StoppedUnits stopped = {};
        uint64_t deadline = now_boot() + DEPENDENTS_PATIENCE;
        int r;

        r = stopped_units_find(&stopped, reterr);
        if (r <= 0)
                return r;

        /* The start of one unit may pull in another, so all start limits are cleared first. */
        STRV_FOREACH (unit, stopped.units)
                unit_reset_failed(c->bus, *unit);
        STRV_FOREACH (unit, stopped.units)
                start_dependent(c, *unit, deadline);
        return stopped_units_forget(reterr);
}

/* ---- stopping ---- */

/* Runs StopUnit or RestartUnit, and ends etcd's wait for its clients' open watches. */
static int run_stopping_verb(const Call *c, const char *method, uint64_t deadline, Error **reterr) {
        bool closing = closer_unit_start(c);
        int r;

        /* Somebody's request to start the unit cancels a stop, even though that start will fail. */
        do
                r = unit_run_verb(c->bus, method, DH_ETCD_UNIT, time_left(deadline), reterr);
        while (r == -ECANCELED && streq(method, "StopUnit") && now_boot() < deadline);

        if (closing)
                closer_unit_stop(c);
        return r;
}

static int reload_if_stale(const Call *c, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (!unit.stale)
                return 0;

        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}

int member_block(const Call *c, BlockScope scope, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = note_dependents(c, reterr);
        if (r < 0)
                return r;

        r = start_block_set(c->job, scope, reterr);
        if (r < 0)
                return r;

        /* A block that is in force already needs no second reload, which would prolong an outage. */
        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (strv_contains(unit.drop_ins, start_block_path(scope)))
                return 0;

        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}

int member_stop(const Call *c, BlockScope scope, Error **reterr) {
        uint64_t begun = now_real(), deadline = now_boot() + call_timeout(c);
        _cleanup_free_ Error *why = NULL;
        int r;

        r = stop_calls(c, reterr);
        if (r < 0)
                return r;

        r = member_block(c, scope, reterr);
        if (r < 0)
                return r;

        r = run_stopping_verb(c, "StopUnit", deadline, &why);
        if (r < 0 && r != -ENOENT)
                return fail_with_lines("stop", begun, r, why, reterr);

        unit_reset_failed(c->bus, DH_ETCD_UNIT);
        call_event(c, EVENT_UNIT_CHANGED, LOG_INFO, "%s was stopped", DH_ETCD_UNIT);
        return 0;
}

/* ---- starting ---- */

typedef enum Start {
        START_UNTIL_READY,
        START_UNTIL_RUNNING,
        START_AGAIN,
} Start;

static bool is_starting(const Call *c) {
        _cleanup_(unit_state_done) UnitState unit = {};

        return unit_read_state(c->bus, DH_ETCD_UNIT, &unit, NULL) >= 0 && unit_runs(&unit);
}

static int start_and_wait(const Call *c, const UnitState *unit, Start how, uint64_t deadline, Error **reterr) {
        int r;

        if (how == START_AGAIN)
                r = run_stopping_verb(c, "RestartUnit", deadline, reterr);
        else
                r = unit_run_verb(c->bus, "StartUnit", DH_ETCD_UNIT, time_left(deadline), reterr);
        if (r < 0 || unit_reports_ready(unit))
                return r;

        return member_wait_ready(c, deadline, reterr);
}

static int start_etcd(const Call *c, Start how, Error **reterr) {
        uint64_t begun = now_real(), timeout = how == START_UNTIL_RUNNING ? UNDO_PATIENCE : call_timeout(c);
        const char *verb = how == START_AGAIN ? "restart" : "start";
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        /* An active unit may have a stop queued behind a dependent that hangs. The start cancels that stop. */
        if (how != START_AGAIN && streq(unit.active_state, "active") && unit.job == 0) {
                if (how == START_UNTIL_RUNNING || unit_reports_ready(&unit))
                        return 0;

                r = member_wait_ready(c, now_boot() + timeout, &why);
                if (r < 0)
                        return fail_with_lines(verb, begun, r, why, reterr);
                return 0;
        }
        if (how == START_UNTIL_RUNNING && streq(unit.active_state, "activating"))
                return 0;

        r = check_installed(&unit, reterr);
        if (r < 0)
                return r;

        unit_reset_failed(c->bus, DH_ETCD_UNIT); /* blocked attempts may have used up the start limit */
        r = start_and_wait(c, &unit, how, now_boot() + timeout, &why);
        if (r < 0 && how == START_UNTIL_RUNNING && is_starting(c))
                return 0;
        if (r < 0)
                return fail_with_lines(verb, begun, r, why, reterr);

        call_event(c, EVENT_UNIT_CHANGED, LOG_INFO, "%s was %sed", DH_ETCD_UNIT, verb);
        return 0;
}

/* The reload comes after the start, so that it is no part of an outage. Its failure leaves only a notice in "systemctl
 * status", and must not be taken for a start that has failed. */
static int release(const Call *c, Start how, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int lifted, r;

        lifted = start_block_lift(c->job, BLOCK_ACROSS_BOOTS, reterr);
        if (lifted < 0)
                return lifted;
        if (lifted > 0)
                CALL_FAILPOINT(c, "unblocked");

        r = start_etcd(c, how, reterr);
        if (r < 0)
                return r;

        r = start_dependents(c, &why);
        if (r < 0)
                call_event(c, EVENT_WARNING, LOG_WARNING, "The units that stopped with %s may not be running: %s",
                           DH_ETCD_UNIT, error_text(why, r));

        if (lifted > 0)
                (void) reload_if_stale(c, NULL);
        return 0;
}

int member_start(const Call *c, Error **reterr) {
        return release(c, START_UNTIL_READY, reterr);
}

/* No data changes during a restart, so it needs no block. systemd restarts the dependents only if etcd comes up. */
int member_restart(const Call *c, Error **reterr) {
        int r;

        r = note_dependents(c, reterr);
        if (r < 0)
                return r;

        return release(c, START_AGAIN, reterr);
}

int member_queue_start(const Call *c, Error **reterr) {
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        int r;

        r = sd_bus_call_method(bus_current(c->bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "StartUnit", &error,
                               NULL, "ss", DH_ETCD_UNIT, "fail");
        if (r < 0)
                return fail(reterr, r, DH_ETCD_UNIT " cannot be started: %s", error.message ?: strerror(-r));
        return 0;
}

int member_start_unlocked(const Call *c, Error **reterr) {
        _cleanup_(host_lock_done) HostLock lock = {};
        int r;

        r = host_lock_read(&lock, reterr);
        if (r < 0)
                return r;
        if (r > 0)
                return fail(reterr, -EBUSY, "job %s has locked this host", lock.job);

        return member_queue_start(c, reterr);
}

int member_unblock(const Call *c, Error **reterr) {
        int r;

        r = start_block_adopt(c->job, reterr);
        if (r < 0)
                return r;

        r = start_block_lift(c->job, BLOCK_ACROSS_BOOTS, reterr);
        if (r <= 0)
                return r;

        return reload_if_stale(c, reterr);
}

int member_undo(const Call *c, bool was_active, Error **reterr) {
        int r;

        if (was_active) {
                r = release(c, START_UNTIL_RUNNING, reterr);
                if (r < 0)
                        return r;
        }

        r = start_block_undo(c->job, reterr);
        if (r <= 0)
                return r;

        r = reload_if_stale(c, reterr);
        if (r < 0)
                return r;
        return 1;
}

/* ---- at boot ---- */

/* systemd does not sync the links that it makes and removes; with the last one its folder goes. */
static int sync_links(Error **reterr) {
        int r = fsync_path(UNIT_DIR "/multi-user.target.wants");

        if (r >= 0 || r == -ENOENT)
                r = fsync_path(UNIT_DIR);
        return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", UNIT_DIR, strerror(-r)) : 0;
}

int member_enable(const Call *c, bool enable, Error **reterr) {
        const char *verb = enable ? "enable" : "disable";
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ Error *why = NULL;
        uint64_t begun = now_real();
        int r;

        if (enable) {
                r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
                if (r < 0)
                        return r;

                r = check_installed(&unit, reterr);
                if (r < 0)
                        return r;
        }

        r = unit_files_begin(c, reterr);
        if (r < 0)
                return r;

        r = unit_run_enable(c->bus, enable, DH_ETCD_UNIT, call_timeout(c), &why);
        if (r < 0 && (enable || r != -ENOENT))
                return fail_with_lines(verb, begun, r, why, reterr);

        r = sync_links(reterr);
        if (r < 0)
                return r;

        r = unit_files_end(c, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_UNIT_CHANGED, LOG_INFO, "%s was %sd", DH_ETCD_UNIT, verb);
        return 0;
}
