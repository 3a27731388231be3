/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "transient-unit.h"

#include <assert.h>
#include <stdarg.h>
#include <sys/mount.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "unit-io.h"

/* A message under construction. Only the first error counts, and it is checked at the end. */
typedef struct Properties {
        sd_bus_message *message;
        int error;
} Properties;

static bool open_property(Properties *p, const char *name, const char *type) {
        if (p->error < 0)
                return false;
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'r', "sv"));
        RET_GATHER(p->error, sd_bus_message_append_basic(p->message, 's', name));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'v', type));
        return p->error >= 0;
}

static void close_property(Properties *p) {
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
}

static void add(Properties *p, const char *name, const char *type, ...) {
        va_list ap;

        if (!open_property(p, name, type))
                return;
        va_start(ap, type);
        RET_GATHER(p->error, sd_bus_message_appendv(p->message, type, ap));
        va_end(ap);
        close_property(p);
}

/* systemd expands variables in arguments, so each dollar sign is doubled. */
static void add_argument(Properties *p, const char *argument) {
        _cleanup_free_ char *escaped = xmalloc(2 * strlen(argument) + 1);
        char *end = escaped;

        for (const char *c = argument; *c; c++) {
                if (*c == '$')
                        *end++ = '$';
                *end++ = *c;
        }
        *end = '\0';
        RET_GATHER(p->error, sd_bus_message_append(p->message, "s", escaped));
}

static void add_command(Properties *p, const char *name, const char *const *command, const char *const *more,
                        bool ignore_failure) {
        if (!command || !open_property(p, name, "a(sasb)"))
                return;
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "(sasb)"));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'r', "sasb"));
        RET_GATHER(p->error, sd_bus_message_append(p->message, "s", command[0]));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "s"));
        for (; *command; command++)
                add_argument(p, *command);
        for (; more && *more; more++)
                add_argument(p, *more);
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_append(p->message, "b", (int) ignore_failure));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        close_property(p);
}

static void add_string(Properties *p, const char *name, const char *value) {
        if (value)
                add(p, name, "s", value);
}

static void add_usec(Properties *p, const char *name, uint64_t value) {
        if (value > 0)
                add(p, name, "t", value);
}

/* Adds one string to a property that is a list. */
static void add_item(Properties *p, const char *name, const char *value) {
        if (value)
                add(p, name, "as", 1, value);
}

static void add_list(Properties *p, const char *name, const char *const *list) {
        if (!list || !open_property(p, name, "as"))
                return;

        RET_GATHER(p->error, sd_bus_message_append_strv(p->message, (char **) list));
        close_property(p);
}

static void add_binds(Properties *p, const char *name, char *const *pairs, uint64_t flags) {
        assert(strv_length(pairs) % 2 == 0);

        for (; pairs && *pairs; pairs += 2) {
                bool optional = pairs[0][0] == '-';

                add(p, name, "a(ssbt)", 1, pairs[0] + optional, pairs[1], (int) optional, flags);
        }
}

static void add_process(Properties *p, const TransientUnit *u) {
        add_string(p, "Type", u->type);

        /* ExecStart= comes last: with each command systemd 239 writes an empty ExecStart= into the unit's file, which
         * counts after a reload. */
        add_command(p, "ExecStopPost", u->stop_argv, NULL, /* ignore_failure= */ false);
        add_command(p, "ExecStart", u->argv, u->more_argv, u->may_fail);
        if (u->remains)
                add(p, "RemainAfterExit", "b", 1);

        /* systemd 239 reads past this list, and takes the length of the next property's name for a status too. That
         * length must not be 1 or 11. */
        if (u->success_status != 0)
                add(p, "SuccessExitStatus", "(aiai)", 1, u->success_status, 0);
        add_usec(p, "TimeoutStopUSec", u->stop_timeout);
        add_usec(p, "TimeoutStartUSec", u->start_timeout);
        add_usec(p, "RuntimeMaxUSec", u->runtime_max);

        add_string(p, "User", u->user);
        add_string(p, "Group", u->group);
        add_list(p, "SupplementaryGroups", u->groups);
        add_string(p, "WorkingDirectory", u->working_directory);
        add_item(p, "RuntimeDirectory", u->runtime_directory);
        add_list(p, "Environment", u->environment);

        add_string(p, "StandardInputFile", u->input);
        add_string(p, "StandardOutputFile", u->output);
        if (u->output)
                add_string(p, "StandardError", u->errors_to_output ? "inherit" : "journal");
        else if (u->input)
                add_string(p, "StandardOutput", "journal");
}

/* SELinux lets PID 1 follow only links of certain types, so root's own links are resolved here. A path with another
 * account's link stays as it is: resolving it would vouch for its target. Caller frees. */
static char *path_for_systemd(const char *path, bool optional) {
        _cleanup_free_ char *real = NULL;

        if (untrusted_path_resolve(path, &real, NULL) >= 0)
                path = real;

        return format("%s%s", optional ? "-" : "", path);
}

static void add_paths(Properties *p, const char *name, char *const *paths, bool all_optional) {
        STRV_FOREACH (path, paths) {
                bool optional = **path == '-';
                _cleanup_free_ char *text = path_for_systemd(*path + optional, optional || all_optional);

                add_item(p, name, text);
        }
}

static void add_sandbox(Properties *p, const TransientUnit *u) {
        if (u->private_network)
                add(p, "PrivateNetwork", "b", 1);
        if (!u->writes_anywhere)
                add_string(p, "ProtectSystem", "strict");
        add_paths(p, "ReadWritePaths", u->writable, /* all_optional= */ false);
        add_binds(p, "BindPaths", u->binds, /* flags= */ 0);
        add_binds(p, "BindReadOnlyPaths", u->read_only_binds, MS_REC);
        if (u->emptied) {
                _cleanup_free_ char *path = path_for_systemd(u->emptied, /* optional= */ false);

                add(p, "TemporaryFileSystem", "a(ss)", 1, path, "mode=0755");
        }
        add_paths(p, "InaccessiblePaths", u->hidden, /* all_optional= */ true);
}

static int append_log_field(sd_bus_message *m, const char *name, const char *value) {
        _cleanup_free_ char *field = NULL;

        if (!value)
                return 0;

        field = format("%s=%s", name, value);
        return sd_bus_message_append_array(m, 'y', field, strlen(field));
}

/* There is no MESSAGE_ID: systemd also gives these fields to its own lines about the unit, which have one. */
static void add_logging(Properties *p, const TransientUnit *u) {
        add_string(p, "SyslogIdentifier", u->log.identifier);
        if (!u->log.job || !open_property(p, "LogExtraFields", "aay"))
                return;

        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "ay"));
        RET_GATHER(p->error, append_log_field(p->message, "DHETCD_JOB", u->log.job));
        RET_GATHER(p->error, append_log_field(p->message, "DHETCD_STEP", u->log.step));
        RET_GATHER(p->error, append_log_field(p->message, "DHETCD_HOST", u->log.host));
        RET_GATHER(p->error, append_log_field(p->message, "DHETCD_UNIT", u->log.step ? u->name : NULL));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        close_property(p);
}

static int append_properties(sd_bus_message *m, const TransientUnit *u) {
        Properties p = { .message = m, .error = sd_bus_message_open_container(m, 'a', "(sv)") };

        add_string(&p, "Description", u->description);
        add_item(&p, "Documentation", u->documentation);
        add_string(&p, "Slice", "dhetcd.slice");
        add_string(&p, "CollectMode", "inactive-or-failed");
        if (!u->detached)
                add(&p, "AddRef", "b", 1);
        add_item(&p, "BindsTo", u->binds_to);
        add_item(&p, "Before", u->before);
        add_list(&p, "After", u->after);
        add_process(&p, u);
        add_sandbox(&p, u);
        add_logging(&p, u);
        if (p.error < 0)
                return p.error;

        return sd_bus_message_close_container(m);
}

int transient_unit_message(sd_bus *bus, const TransientUnit *u, sd_bus_message **ret) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        int r;

        assert(u && u->name && u->argv);
        assert(!u->type || streq(u->type, "oneshot") || streq(u->type, "notify"));
        assert(u->success_status == 0 || u->stop_timeout > 0);

        r = sd_bus_message_new_method_call(bus_current(bus), &m, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                           "StartTransientUnit");
        if (r < 0)
                return r;

        r = sd_bus_message_append(m, "ss", u->name, "fail");
        if (r < 0)
                return r;

        r = append_properties(m, u);
        if (r < 0)
                return r;

        r = sd_bus_message_append(m, "a(sa(sv))", 0);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(m);
        return 0;
}

int transient_unit_start(sd_bus *bus, const TransientUnit *u, uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        int r;

        r = transient_unit_message(bus, u, &m);
        if (r < 0)
                return r;

        return unit_call(bus, m, u->name, timeout, NULL, reterr);
}

static int run_unit_once(sd_bus *bus, const TransientUnit *u, uint64_t timeout, char **ret_result, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        int r;

        r = transient_unit_message(bus, u, &m);
        if (r < 0)
                return r;

        return unit_run(bus, m, u->name, timeout, ret_result, reterr);
}

/* If dbus is restarted while a client refers to an ended unit, systemd drops the reference but does not unload the
 * unit. Taking and releasing another reference frees its name. That has no effect on a unit that is still in use. */
int transient_unit_run(sd_bus *bus, const TransientUnit *u, uint64_t timeout, char **ret_result, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_unit_once(bus, u, timeout, ret_result, &why);
        if (r == -EEXIST && unit_hold(bus, u->name)) {
                unit_release(bus, u->name);
                return run_unit_once(bus, u, timeout, ret_result, reterr);
        }
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}

int transient_unit_capture(sd_bus *bus, TransientUnit u, const char *input, uint64_t timeout, size_t max, char **ret,
                           Error **reterr) {
        _cleanup_(unit_io_done) UnitIo in = UNIT_IO_NONE, out = UNIT_IO_NONE;
        _cleanup_free_ char *text = xcalloc(1, max + 1);
        int r;

        if (input) {
                r = unit_io_open_input(u.name, input, &in, reterr);
                if (r < 0)
                        return r;
        }

        r = unit_io_open_output(u.name, &out, reterr);
        if (r < 0)
                return r;

        u.type = "oneshot";
        u.input = in.path;
        u.output = out.path;
        r = transient_unit_run(bus, &u, timeout, NULL, reterr);
        unit_release(bus, u.name);

        if (pread(out.fd, text, max, 0) < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", out.path, strerror(errno));
        *ret = TAKE_PTR(text);
        return r;
}

int transient_scope_run(sd_bus *bus, const char *name, const char *description, const uint32_t *pids, size_t n,
                        uint64_t timeout, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        Properties p = {};
        int r;

        assert(name);
        assert(pids && n > 0);

        r = sd_bus_message_new_method_call(bus_current(bus), &m, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                           "StartTransientUnit");
        if (r < 0)
                return r;

        p.message = m;
        RET_GATHER(p.error, sd_bus_message_append(m, "ss", name, "fail"));
        RET_GATHER(p.error, sd_bus_message_open_container(m, 'a', "(sv)"));
        add_string(&p, "Description", description);
        add_string(&p, "CollectMode", "inactive-or-failed");
        if (open_property(&p, "PIDs", "au")) {
                RET_GATHER(p.error, sd_bus_message_append_array(m, 'u', pids, n * sizeof(uint32_t)));
                close_property(&p);
        }
        RET_GATHER(p.error, sd_bus_message_close_container(m));
        RET_GATHER(p.error, sd_bus_message_append(m, "a(sa(sv))", 0));
        if (p.error < 0)
                return p.error;

        return unit_run(bus, m, name, timeout, /* ret_result= */ NULL, reterr);
}
