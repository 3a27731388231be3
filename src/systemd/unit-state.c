/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-state.h"

#include "basic/digest.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "system-bus.h"

#define QUERY_TIMEOUT (10 * USEC_PER_SEC) /* of each of the two questions */

void unit_state_done(UnitState *s) {
        free(s->load_state);
        free(s->active_state);
        free(s->sub_state);
        free(s->unit_file_state);
        free(s->result);
        free(s->program);
        strv_free(s->arguments);
        free(s->user);
        free(s->group);
        strv_free(s->groups);
        free(s->type);
        free(s->kill_mode);
        free(s->status_text);
        strv_free(s->environment);
        strv_free(s->stops);
        strv_free(s->drop_ins);
        *s = (UnitState){};
}

bool unit_runs(const UnitState *s) {
        return streq(s->active_state, "active") || streq(s->active_state, "activating") ||
               streq(s->active_state, "reloading");
}

bool unit_has_processes(const UnitState *s) {
        return unit_runs(s) || streq(s->active_state, "deactivating");
}

bool unit_reports_ready(const UnitState *s) {
        return streq(s->type, "notify") || streq(s->type, "notify-reload");
}

const char *unit_user(const UnitState *s) {
        if (!streq(s->load_state, "loaded") || !s->user)
                return NULL;
        if (*s->user && !streq(s->user, "root") && !streq(s->user, "0"))
                return s->user;
        return s->program && streq(strrchr(s->program, '/'), "/etcd") ? "root" : NULL;
}

/* Reads a variant of a string or of an array; else skips it. */
static int read_program(sd_bus_message *m, UnitState *s) {
        int r;

        r = sd_bus_message_enter_container(m, 'v', "a(sasbttttuii)");
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(m, 'a', "(sasbttttuii)");
        if (r < 0)
                return r;

        while ((r = sd_bus_message_enter_container(m, 'r', "sasbttttuii")) > 0) {
                _cleanup_strv_ char **arguments = NULL;
                const char *path;

                r = sd_bus_message_read(m, "s", &path);
                if (r < 0)
                        return r;

                r = sd_bus_message_read_strv(m, &arguments);
                if (r < 0)
                        return r;

                if (!s->program) {
                        s->program = xstrdup(path);
                        s->arguments = TAKE_PTR(arguments);
                }

                r = sd_bus_message_skip(m, "bttttuii");
                if (r < 0)
                        return r;

                r = sd_bus_message_exit_container(m);
                if (r < 0)
                        return r;
        }
        if (r < 0)
                return r;

        r = sd_bus_message_exit_container(m);
        if (r < 0)
                return r;

        return sd_bus_message_exit_container(m);
}

static int read_stop_command(sd_bus_message *m, UnitState *s) {
        _cleanup_(unit_state_done) UnitState stop = {};
        int r = read_program(m, &stop);

        s->has_stop_command = stop.program;
        return r;
}

static bool propagates_stop(const char *property) {
        return streq(property, "RequiredBy") || streq(property, "RequisiteOf") || streq(property, "BoundBy") ||
               streq(property, "ConsistsOf") || streq(property, "PropagatesStopTo");
}

static int append_strings(sd_bus_message *m, char ***list) {
        _cleanup_strv_ char **strings = NULL;
        int r;

        r = sd_bus_message_enter_container(m, 'v', "as");
        if (r < 0)
                return r;

        r = sd_bus_message_read_strv(m, &strings);
        if (r < 0)
                return r;

        STRV_FOREACH (s, strings)
                strv_append(list, *s);
        return sd_bus_message_exit_container(m);
}

static int read_bool(sd_bus_message *m, bool *ret) {
        int value, r;

        r = sd_bus_message_read(m, "v", "b", &value);
        if (r < 0)
                return r;

        *ret = value;
        return 0;
}

static int read_has_items(sd_bus_message *m, const char *array_type) {
        bool found = false;
        int r;

        r = sd_bus_message_enter_container(m, 'v', array_type);
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(m, 'a', NULL);
        if (r < 0)
                return r;

        while (sd_bus_message_at_end(m, /* complete= */ false) == 0) {
                r = sd_bus_message_skip(m, NULL);
                if (r < 0)
                        return r;
                found = true;
        }

        r = sd_bus_message_exit_container(m);
        if (r < 0)
                return r;

        r = sd_bus_message_exit_container(m);
        return r < 0 ? r : found;
}

/* Skips a variant. Returns 1 if it is a string or an array that is not empty, or a boolean or a mask that is not 0. */
static int read_is_set(sd_bus_message *m) {
        const char *type, *text = "";
        uint64_t mask = 0;
        int flag = 0, r;

        r = sd_bus_message_peek_type(m, NULL, &type);
        if (r <= 0)
                return r;

        if (*type == 'a')
                return read_has_items(m, type);
        if (*type == 's')
                r = sd_bus_message_read(m, "v", "s", &text);
        else if (*type == 't')
                r = sd_bus_message_read(m, "v", "t", &mask);
        else
                r = sd_bus_message_read(m, "v", "b", &flag);
        if (r < 0)
                return r;

        return *text || mask != 0 || flag;
}

/* With these properties, a start does more than run ExecStart= as User= on the host's files. */
static bool prepares_start(const char *property) {
        static char *const names[] = {
                "ExecCondition",
                "ExecStartPre",
                "ExecStopPost",
                "LoadCredential",
                "LoadCredentialEncrypted",
                "SetCredential",
                "SetCredentialEncrypted",
                "ImportCredential",
                "BindPaths",
                "BindReadOnlyPaths",
                "MountImages",
                "ExtensionImages",
                "ExtensionDirectories",
                "RootDirectory",
                "RootImage",
                "StateDirectory",
                "DynamicUser",
                "PAMName",
                "AmbientCapabilities",
                "NetworkNamespacePath",
                NULL,
        };

        return strv_contains(names, property);
}

static int read_property(sd_bus_message *m, const char *name, UnitState *s) {
        const struct {
                const char *name;
                char **value;
        } strings[] = {
                { "LoadState", &s->load_state },
                { "ActiveState", &s->active_state },
                { "SubState", &s->sub_state },
                { "Result", &s->result },
                { "StatusText", &s->status_text },
                { "User", &s->user },
                { "Group", &s->group },
                { "Type", &s->type },
                { "KillMode", &s->kill_mode },
        };
        const char *text;
        const void *bytes;
        size_t size;
        int r;

        for (size_t i = 0; i < ELEMENTSOF(strings); i++)
                if (streq(strings[i].name, name)) {
                        r = sd_bus_message_read(m, "v", "s", &text);
                        if (r < 0)
                                return r;
                        free(*strings[i].value);
                        *strings[i].value = xstrdup(text);
                        return 0;
                }
        if (prepares_start(name)) {
                r = read_is_set(m);
                if (r > 0)
                        s->prepares_start = true;
                return r;
        }
        if (streq(name, "EnvironmentFiles")) {
                r = read_is_set(m);
                s->has_environment_file = r > 0;
                return r;
        }
        if (streq(name, "UID"))
                return sd_bus_message_read(m, "v", "u", &s->uid);
        if (streq(name, "ExecMainStatus"))
                return sd_bus_message_read(m, "v", "i", &s->exec_main_status);
        if (streq(name, "ExecMainStartTimestamp"))
                return sd_bus_message_read(m, "v", "t", &s->started_usec);
        if (streq(name, "ActiveEnterTimestampMonotonic"))
                return sd_bus_message_read(m, "v", "t", &s->ready_usec);
        if (streq(name, "ActiveExitTimestampMonotonic"))
                return sd_bus_message_read(m, "v", "t", &s->left_usec);
        if (streq(name, "ExecMainCode"))
                return sd_bus_message_read(m, "v", "i", &s->exec_main_code);
        if (streq(name, "InactiveExitTimestamp"))
                return sd_bus_message_read(m, "v", "t", &s->started);
        if (streq(name, "ExecStart"))
                return read_program(m, s);
        if (streq(name, "ExecStop"))
                return read_stop_command(m, s);
        if (streq(name, "MainPID"))
                return sd_bus_message_read(m, "v", "u", &s->main_pid);
        if (streq(name, "RefuseManualStop"))
                return read_bool(m, &s->refuses_stop);
        if (streq(name, "RefuseManualStart"))
                return read_bool(m, &s->refuses_start);
        if (streq(name, "Job"))
                return sd_bus_message_read(m, "v", "(uo)", &s->job, &text);
        if (streq(name, "NeedDaemonReload"))
                return read_bool(m, &s->stale);
        if (streq(name, "DropInPaths"))
                return append_strings(m, &s->drop_ins);
        if (propagates_stop(name))
                return append_strings(m, &s->stops);
        if (streq(name, "SupplementaryGroups"))
                return append_strings(m, &s->groups);
        if (streq(name, "Environment"))
                return append_strings(m, &s->environment);
        if (streq(name, "InvocationID")) {
                r = sd_bus_message_enter_container(m, 'v', "ay");
                if (r >= 0)
                        r = sd_bus_message_read_array(m, 'y', &bytes, &size);
                if (r >= 0 && size == 16)
                        hex_encode(bytes, size, s->invocation_id);
        } else
                return sd_bus_message_skip(m, "v");
        return r < 0 ? r : sd_bus_message_exit_container(m);
}

static int read_properties(sd_bus_message *m, UnitState *s) {
        int r;

        r = sd_bus_message_enter_container(m, 'a', "{sv}");
        if (r < 0)
                return r;

        while ((r = sd_bus_message_enter_container(m, 'e', "sv")) > 0) {
                const char *name;

                r = sd_bus_message_read(m, "s", &name);
                if (r < 0)
                        return r;

                r = read_property(m, name, s);
                if (r < 0)
                        return r;

                r = sd_bus_message_exit_container(m);
                if (r < 0)
                        return r;
        }
        return r;
}

static int read_all_properties(sd_bus_message *m, UnitState *s) {
        int r;

        r = read_properties(m, s);
        if (r < 0)
                return r;
        if (!s->load_state || !s->active_state || !s->sub_state)
                return -EBADMSG;

        s->result = s->result ?: xstrdup("");
        s->status_text = s->status_text ?: xstrdup("");
        return 0;
}

int unit_read_changes(sd_bus_message *signal, UnitState *ret) {
        int r;

        r = sd_bus_message_skip(signal, "s");
        if (r < 0)
                return r;

        return read_properties(signal, ret);
}

static int send_query(sd_bus *bus, const char *path, const char *interface, const char *method, const char *argument,
                      sd_bus_message **ret, sd_bus_error *reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r = sd_bus_message_new_method_call(bus, &call, SYSTEMD_SERVICE, path, interface, method);

        if (r >= 0)
                r = sd_bus_message_append(call, "s", argument);
        return r < 0 ? r : sd_bus_call(bus, call, QUERY_TIMEOUT, reterr, ret);
}

/* Repeats the query once if the bus is restarted in the meantime. */
static int query_systemd(sd_bus *bus, const char *path, const char *interface, const char *method, const char *argument,
                         sd_bus_message **ret, sd_bus_error *reterr) {
        sd_bus *connection = bus_current(bus);
        int r;

        r = send_query(connection, path, interface, method, argument, ret, reterr);
        if (r >= 0 || !bus_was_lost(connection, reterr))
                return r;

        sd_bus_error_free(reterr);
        return send_query(bus_current(bus), path, interface, method, argument, ret, reterr);
}

/* Reads all properties (systemd loads the unit from disk if needed), and queries the unit file's state separately,
 * since the property of that name may be stale. An error from that query means that there is no unit file. */
int unit_read_state(sd_bus *bus, const char *unit, UnitState *ret, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *properties = NULL, *file = NULL;
        _cleanup_(sd_bus_error_free) sd_bus_error e = SD_BUS_ERROR_NULL;
        _cleanup_(unit_state_done) UnitState s = {};
        _cleanup_free_ char *path = NULL;
        const char *state = "";
        int r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);

        if (r >= 0)
                r = query_systemd(bus, path, "org.freedesktop.DBus.Properties", "GetAll", "", &properties, &e);
        if (r >= 0)
                r = read_all_properties(properties, &s);
        if (r < 0)
                return fail(reterr, r, "systemd cannot be queried about %s: %s", unit, e.message ?: strerror(-r));
        if (query_systemd(bus, SYSTEMD_PATH, SYSTEMD_MANAGER, "GetUnitFileState", unit, &file, NULL) >= 0)
                (void) (sd_bus_message_read(file, "s", &state) < 0);
        s.unit_file_state = xstrdup(state);
        *ret = s;
        s = (UnitState){};
        return 0;
}

char *unit_read_property(sd_bus *bus, const char *unit, const char *name) {
        _cleanup_free_ char *path = NULL;
        char *value;

        if (sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path) < 0)
                return NULL;
        if (sd_bus_get_property_string(bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Unit", name, NULL,
                                       &value) < 0)
                return NULL;
        return value;
}

int unit_read_list(sd_bus *bus, const char *unit, const char *name, char ***ret) {
        _cleanup_free_ char *path = NULL;
        int r;

        r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);
        if (r < 0)
                return r;

        return sd_bus_get_property_strv(bus, SYSTEMD_SERVICE, path, "org.freedesktop.systemd1.Unit", name, NULL, ret);
}
