/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ManageUnit: dh-etcd.service through systemd's own interface; the caller names no unit. With the option
 * "alone": { "cluster": ID, "member": ID }, the only member of a cluster is told to elect itself once it runs. */

#include "manage-unit.h"

#include <time.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "host/stop.h"
#include "host/unit-files.h"
#include "systemd/journal.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-properties.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define UNIT_DIR "/etc/systemd/system"
#define ELECTION_UNIT "dhetcd-etcd-election.service"
#define ELECTION_START_TIMEOUT (10 * USEC_PER_SEC)
#define LINES_MAX 8U
#define LINE_SIZE 240U /* in a message; the journal has all of it */
#define LATE_LINES_NSEC 300000000

typedef struct Verb {
        const char *name, *past;
        const char *method; /* NULL: it changes unit files */
        bool starts;        /* the unit must be there */
} Verb;

static const Verb verbs[] = {
        { "start", "started", "StartUnit", true },       { "stop", "stopped", "StopUnit", false },
        { "restart", "restarted", "RestartUnit", true }, { "enable", "enabled", NULL, true },
        { "disable", "disabled", NULL, false },
};

static const Verb *find_unit_verb(const char *name) {
        for (size_t i = 0; i < ELEMENTSOF(verbs); i++)
                if (streq(verbs[i].name, name))
                        return verbs + i;
        return NULL;
}

/* At a character's beginning. */
static void cut(char *line) {
        size_t n = LINE_SIZE;

        if (strlen(line) <= n)
                return;
        while (n > 0 && ((unsigned char) line[n] & 0xc0) == 0x80)
                n--;
        line[n] = '\0';
}

static int fail_with_lines(const Verb *v, uint64_t begun, int error, const char *why, char **reterr) {
        _cleanup_strv_ char **lines = NULL;
        _cleanup_free_ char *text = NULL;

        (void) nanosleep(&(struct timespec){ .tv_nsec = LATE_LINES_NSEC }, NULL);
        if (journal_read_unit(DH_ETCD_UNIT, begun, LINES_MAX, &lines) >= 0 && lines) {
                STRV_FOREACH (line, lines)
                        cut(*line);
                text = strv_join(lines, " | ");
        }
        return fail(reterr, -EIO, "%s failed: %s. Last lines: %s | See: journalctl -u dh-etcd", v->name,
                    error_text(why, error), text ?: "none");
}

/* A unit that failed too often would not be started, and one that was stopped is not to be listed as failed. Where it
 * did not fail this is an error that says nothing. */
static void reset_failed(const Call *c) {
        (void) sd_bus_call_method(c->bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "ResetFailedUnit", NULL, NULL,
                                  "s", DH_ETCD_UNIT);
}

/* systemd does not sync the links that it makes and removes; with the last one its folder goes. */
static int sync_links(char **reterr) {
        int r = fsync_path(UNIT_DIR "/multi-user.target.wants");

        if (r >= 0 || r == -ENOENT)
                r = fsync_path(UNIT_DIR);
        return r < 0 ? fail(reterr, r, "%s cannot be synced: %s", UNIT_DIR, strerror(-r)) : 0;
}

static int do_verb(const Call *c, const Verb *v, uint64_t timeout, char **reterr) {
        int r;

        if (!v->method)
                return unit_run_enable(c->bus, v->starts, DH_ETCD_UNIT, timeout, reterr);
        if (v->starts)
                reset_failed(c);
        r = unit_run_verb(c->bus, v->method, DH_ETCD_UNIT, timeout, reterr);
        if (r >= 0 && !v->starts)
                reset_failed(c);
        return r;
}

int manage_unit(const Call *c, const char *verb, uint64_t timeout, char **reterr) {
        const Verb *v = find_unit_verb(verb);
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ char *why = NULL;
        uint64_t begun = now_real();
        int r;

        if (!v)
                return fail(reterr, -EINVAL, "'%s' is not one of start, stop, restart, enable, disable",
                            SHORT(verb ?: ""));
        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (v->starts && streq(unit.load_state, "not-found"))
                return fail(reterr, -ENOENT, "%s is not installed on this host; run %s there", DH_ETCD_UNIT,
                            DH_ENABLE_SYSTEMD);
        if (streq(v->name, "start") && streq(unit.active_state, "active"))
                return 0;
        if (streq(v->name, "stop")) /* what is still at work for the job would start it again */
                r = stop_calls(c, reterr);
        if (r >= 0 && !v->method)
                r = unit_files_begin(c, reterr);
        if (r < 0)
                return r;

        r = do_verb(c, v, timeout, &why);
        if (r == -ENOENT && !v->starts) /* where there is no unit, it neither runs nor is it enabled */
                r = 0;
        if (r < 0)
                return fail_with_lines(v, begun, r, why, reterr);
        if (!v->method)
                r = sync_links(reterr);
        if (r >= 0 && !v->method)
                r = unit_files_end(c, reterr);
        if (r >= 0)
                call_event(c, EVENT_UNIT_CHANGED, LOG_INFO, "%s was %s", DH_ETCD_UNIT, v->past);
        return r;
}

/* Starts "dhetcd-worker elect" without waiting for it. systemd stops it however the unit of this call ends. */
static int start_election_unit(const Call *c, char **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        const char *const argv[] = { program, "elect", c->request.manage_unit.alone.cluster,
                                     c->request.manage_unit.alone.member, NULL };
        _cleanup_free_ char *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        UnitProperties p;
        int r;

        r = own ? unit_properties_open(c->bus, ELECTION_UNIT, "Early election of the only etcd member", &p) : -ENOMEM;
        if (r < 0)
                return r;
        unit_property_command(&p, argv, NULL);
        unit_property(&p, "AddRef", "b", 1);
        unit_property(&p, "User", "s", "etcd");
        unit_property(&p, "BindsTo", "as", 1, own);
        unit_property(&p, "RuntimeMaxUSec", "t", call_timeout(c));
        unit_property_writable(&p, NULL);
        unit_property_step_fields(&p, c->job, c->step, c->address, ELECTION_UNIT);
        r = unit_properties_close(&p, &m);
        return r < 0 ? r : unit_call(c->bus, m, ELECTION_UNIT, ELECTION_START_TIMEOUT, NULL, reterr);
}

/* The unit reports its own failures, unless its program never ran. */
static void report_election_failure(const Call *c) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ char *failure = NULL;

        if (unit_read_state(c->bus, ELECTION_UNIT, &state, NULL) < 0 || !unit_failed_in_setup(&state))
                return;

        failure = unit_failure_text(ELECTION_UNIT, &state);
        call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE, "etcd had to wait for its election timeout: %s",
                   error_text(failure, -ENOMEM));
}

int manage_unit_run(const Call *c, json_t **ret, char **reterr) {
        bool alone = c->request.manage_unit.alone.cluster;
        _cleanup_free_ char *why = NULL;
        int r = alone ? start_election_unit(c, &why) : 0;

        if (r < 0)
                call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE, "etcd will wait for its election timeout: %s",
                           r == -EEXIST ? ELECTION_UNIT " is masked or in use" : error_text(why, r));

        r = manage_unit(c, c->request.manage_unit.verb, call_timeout(c), reterr);
        if (alone)
                report_election_failure(c);
        return r;
}
