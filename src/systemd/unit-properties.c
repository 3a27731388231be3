/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-properties.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "basic/names.h"
#include "basic/string-util.h"

int unit_properties_open(sd_bus *bus, const char *unit, const char *description, UnitProperties *ret) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        int r = sd_bus_message_new_method_call(bus, &m, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                               "StartTransientUnit");

        if (r >= 0)
                r = sd_bus_message_append(m, "ss", unit, "fail");
        if (r >= 0)
                r = sd_bus_message_open_container(m, 'a', "(sv)");
        if (r < 0)
                return r;
        *ret = (UnitProperties){ .message = TAKE_PTR(m) };
        unit_property(ret, "Description", "s", description);
        unit_property(ret, "Slice", "s", "dhetcd.slice");
        unit_property(ret, "CollectMode", "s", "inactive-or-failed");
        return 0;
}

int unit_properties_close(UnitProperties *p, sd_bus_message **ret) {
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_append(p->message, "a(sa(sv))", 0));
        if (p->error < 0) {
                p->message = sd_bus_message_unref(p->message);
                return p->error;
        }
        *ret = TAKE_PTR(p->message);
        return 0;
}

/* Up to its value; false where that is in vain. */
static bool open_property(UnitProperties *p, const char *name, const char *type) {
        if (p->error < 0)
                return false;
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'r', "sv"));
        RET_GATHER(p->error, sd_bus_message_append_basic(p->message, 's', name));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'v', type));
        return p->error >= 0;
}

static void close_property(UnitProperties *p) {
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
}

void unit_property(UnitProperties *p, const char *name, const char *type, ...) {
        va_list ap;

        if (!open_property(p, name, type))
                return;
        va_start(ap, type);
        RET_GATHER(p->error, sd_bus_message_appendv(p->message, type, ap));
        va_end(ap);
        close_property(p);
}

void unit_property_writable(UnitProperties *p, char *const *paths) {
        unit_property(p, "ProtectSystem", "s", "strict");
        if (!paths || !open_property(p, "ReadWritePaths", "as"))
                return;
        RET_GATHER(p->error, sd_bus_message_append_strv(p->message, (char **) paths));
        close_property(p);
}

void unit_property_output(UnitProperties *p, const char *path) {
        unit_property(p, "StandardOutputFile", "s", path);
        unit_property(p, "StandardError", "s", "journal");
}

void unit_property_command(UnitProperties *p, const char *const *command, const char *const *more) {
        if (!open_property(p, "ExecStart", "a(sasb)"))
                return;
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "(sasb)"));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'r', "sasb"));
        RET_GATHER(p->error, sd_bus_message_append(p->message, "s", command[0]));
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "s"));
        for (; *command; command++)
                RET_GATHER(p->error, sd_bus_message_append(p->message, "s", *command));
        for (; more && *more; more++)
                RET_GATHER(p->error, sd_bus_message_append(p->message, "s", *more));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_append(p->message, "b", /* ignore_failure= */ 0));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        close_property(p);
}

void unit_property_log_fields(UnitProperties *p, const char *const *fields) {
        if (!open_property(p, "LogExtraFields", "aay"))
                return;
        RET_GATHER(p->error, sd_bus_message_open_container(p->message, 'a', "ay"));
        for (; *fields && p->error >= 0; fields++)
                RET_GATHER(p->error, sd_bus_message_append_array(p->message, 'y', *fields, strlen(*fields)));
        RET_GATHER(p->error, sd_bus_message_close_container(p->message));
        close_property(p);
}

void unit_property_step_fields(UnitProperties *p, const char *job, const char *step, const char *host,
                               const char *unit) {
        _cleanup_free_ char *of_job = format("DHETCD_JOB=%s", job), *of_step = format("DHETCD_STEP=%s", step),
                            *of_host = format("DHETCD_HOST=%s", host), *of_unit = format("DHETCD_UNIT=%s", unit);

        if (!of_job || !of_step || !of_host || !of_unit)
                RET_GATHER(p->error, -ENOMEM);
        else
                unit_property_log_fields(p, (const char *const[]){ of_job, of_step, of_host, of_unit, NULL });
}
