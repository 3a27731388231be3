/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "monit.h"

#include <assert.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"
#include "deephaven/installer.h"
#include "deephaven/monit-output.h"
#include "disk/own-address.h"
#include "protocol/deadlines.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-leftovers.h"

#define MONIT_UNIT "monit.service"
#define EXIT_NOT_EXECUTABLE 126 /* as in env(1) and in a shell */
#define EXIT_NOT_FOUND 127
#define STOP_TIMEOUT (2 * USEC_PER_SEC) /* from SIGTERM to SIGKILL */
#define GRACE (5 * USEC_PER_SEC)        /* how much longer than the unit's own timeouts dhetcd waits */

/* A file that dh_users has sourced may be gone by now; then its folder decides who could have put it there. */
static bool is_safe_from_others(const char *path, const AdminUser *admin) {
        _cleanup_free_ char *found = xstrdup(path);
        mode_t type = S_IFREG;

        if (*found != '/')
                return false;

        while (path_exists(found) == 0) {
                if (strrchr(found, '/') == found)
                        return true;

                *strrchr(found, '/') = '\0';
                type = S_IFDIR;
        }
        if (type == S_IFREG && root_owned_check(found, NULL) >= 0)
                return true;
        return installer_check_path(found, type, admin->uid, admin->gid, NULL) >= 0;
}

static const char *find_unsafe_file(const AdminUser *admin) {
        if (!is_safe_from_others(DH_USERS_FILE, admin))
                return DH_USERS_FILE;

        STRV_FOREACH (path, admin->used_files)
                if (!is_safe_from_others(*path, admin))
                        return *path;
        return is_safe_from_others(DH_MONIT, admin) ? NULL : DH_MONIT;
}

int monit_find_admin(const Call *c, AdminUser *ret, Error **reterr) {
        const char *unsafe;
        int r;

        r = admin_user_read(c->bus, /* known= */ NULL, ret, reterr);
        if (r < 0)
                return r;

        /* dh_monit runs without a sandbox, so no other account may decide what it runs, or as whom. */
        if (ret->uid == 0)
                return fail(reterr, -EPERM, "dh_monit is not run, because DH_ADMIN_USER is root");

        unsafe = find_unsafe_file(ret);
        if (unsafe)
                return fail(reterr, -EPERM,
                            "dh_monit is not run as %s, because another account than that one and root can change %s "
                            "or a directory above it",
                            ret->name, SHORT(unsafe));
        return 0;
}

/* systemd may not have unloaded the previous unit yet, so no name is used twice. */
static char *monit_unit_name(void) {
        static unsigned count;

        return format("dhetcd-monit-%d-%u.service", (int) getpid(), ++count);
}

/* Returns the exit status of dh_monit. */
static int run_monit(const Call *c, const AdminUser *admin, TransientUnit u, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ Error *why = NULL;
        _cleanup_free_ char *failure = NULL;
        char uid[16];
        int r;

        /* The files were checked against the ID, and the name might resolve to another one. */
        (void) snprintf(uid, sizeof(uid), "%u", (unsigned) admin->uid);

        /* SELinux may forbid PID 1 to follow a link on the way to dh_monit. */
        u.argv = (const char *const[]){ "/usr/bin/env", DH_MONIT, NULL };
        u.log.identifier = "dh_monit";
        u.description = "Deephaven's dh_monit";
        u.type = "oneshot";
        u.user = uid;
        u.stop_timeout = STOP_TIMEOUT;
        u.may_fail = true;
        u.writes_anywhere = true;
        r = transient_unit_run(c->bus, &u, u.start_timeout + GRACE, NULL, &why);
        if (r < 0)
                return fail(reterr, r, "\"dh_monit %s\" failed: %s", u.more_argv[0], CAUSE(why, r));

        r = unit_read_state(c->bus, u.name, &state, reterr);
        if (r < 0)
                return r;

        unit_state_heed_failure(&state);
        if (state.exec_main_status == EXIT_NOT_EXECUTABLE || state.exec_main_status == EXIT_NOT_FOUND)
                return fail(reterr, -ENOEXEC,
                            "%s cannot execute " DH_MONIT " or a program that it runs (exit status %d)", admin->name,
                            state.exec_main_status);
        if (!unit_failed_in_setup(&state) && !streq(state.result, "signal"))
                return state.exec_main_status;

        failure = unit_failure_text(u.name, &state);
        return fail(reterr, -EREMOTEIO, "\"dh_monit %s\" failed: %s", u.more_argv[0], failure);
}

/* Some callers pass on only the text of the error, so the lines go to the journal as well. */
static void keep_output(const Call *c, const char *unit, const UnitIo *output, Error **error) {
        _cleanup_free_ char *text = NULL;
        _cleanup_strv_ char **lines = NULL;
        char address[256];

        if (read_open_file(output->fd, MONIT_OUTPUT_SIZE_MAX, &text, NULL) < 0)
                return;

        lines = output_last_lines(text);
        STRV_FOREACH (line, lines)
                log_event(EVENT_SCRIPT_OUTPUT, LOG_INFO,
                          &(EventContext){ .job = c->job, .host = host_own_address(address), .unit = unit }, "%s",
                          *line);

        error_attach(error, &(Quotation){ .source = "dh_monit", .lines = lines, .restricted = true });
}

int monit_ask(const Call *c, const AdminUser *admin, const char *verb, char **ret, Error **reterr) {
        _cleanup_(unit_io_done) UnitIo output = UNIT_IO_NONE;
        _cleanup_free_ char *unit = monit_unit_name();
        int r;

        assert(verb);

        r = unit_io_open_output(unit, &output, reterr);
        if (r < 0)
                return r;

        const TransientUnit u = {
                .name = unit,
                .more_argv = (const char *const[]){ verb, NULL },
                .start_timeout = MONIT_ASK_TIMEOUT,
                .output = output.path,
                .errors_to_output = true,
        };
        r = run_monit(c, admin, u, reterr);
        if (r < 0) {
                keep_output(c, unit, &output, reterr);
                return r;
        }

        r = read_open_file(output.fd, MONIT_OUTPUT_SIZE_MAX, ret, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, "the output of dh_monit", MONIT_OUTPUT_SIZE_MAX);
        return 0;
}

static int monit_answers(const Call *c, const AdminUser *admin, Error **reterr) {
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};
        _cleanup_free_ char *output = NULL;
        int r;

        r = monit_ask(c, admin, "summary", &output, reterr);
        if (r < 0)
                return r;

        r = monit_output_parse(output, &facts);
        if (r < 0)
                return r;

        return facts.answered;
}

int monit_start_unit(const Call *c, const AdminUser *admin, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        uint64_t deadline;
        int r;

        r = unit_read_state(c->bus, MONIT_UNIT, &state, reterr);
        if (r < 0)
                return r;
        if (state.left_usec == 0 || streq(state.active_state, "active"))
                return 0;

        r = unit_run_verb(c->bus, "StartUnit", MONIT_UNIT, MONIT_RETURN_TIMEOUT, reterr);
        if (r < 0)
                return r;

        for (deadline = now_boot() + MONIT_RETURN_TIMEOUT; now_boot() < deadline; sleep(1)) {
                r = monit_answers(c, admin, reterr);
                if (r != 0)
                        return r;
        }
        return fail(reterr, -ETIMEDOUT, MONIT_UNIT " was started, but monit does not answer");
}

int monit_tell(const Call *c, const AdminUser *admin, const char *verb, const char *name, Error **reterr) {
        _cleanup_free_ char *unit = monit_unit_name();
        int r;

        assert(verb);

        const TransientUnit u = {
                .name = unit,
                .more_argv = (const char *const[]){ verb, name, NULL },
                .start_timeout = PROCESSES_TIMEOUT,
                .remains = true,
                .log.job = c->job,
        };
        r = run_monit(c, admin, u, reterr);
        if (r > 0)
                r = fail(reterr, -EREMOTEIO, "\"dh_monit %s\" failed (exit status %d)", verb, r);

        RET_GATHER(r, unit_release_leftovers(c->bus, unit, r < 0 ? NULL : reterr));
        (void) (unit_run_verb(c->bus, "StopUnit", unit, STOP_TIMEOUT + GRACE, NULL) < 0);
        return r;
}
