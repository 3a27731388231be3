/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "methods.h"

#include "basic/names.h"
#include "basic/node-name.h"
#include "dhetcdd/old-formats/v0-records.h"
#include "kinds/kinds.h"
#include "reply.h"

int manager_method_probe(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        const char *method = sd_bus_message_get_member(message);
        ProbeRequest request = {
                .doctor = streq(method, "Examine"),
                .backups = streq(method, "ListBackups"),
                .members_only = streq(method, "ProbeMembers"),
        };
        Manager *m = userdata;
        int r;

        r = manager_ask_to_inspect(m, message, manager_method_probe, error);
        if (r != 0)
                return r;

        return probe_begin(&m->probes, message, &request, error);
}

int manager_method_resolve(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        Manager *m = userdata;
        const char *name;
        int member, r;

        r = manager_ask_to_inspect(m, message, manager_method_resolve, error);
        if (r != 0)
                return r;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = sd_bus_message_read(message, "sb", &name, &member);
        if (r < 0)
                return r;
        if (!node_name_is_valid(name))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "'%s' is not a valid name", SHORT(name));

        return probe_begin(&m->probes, message, &(ProbeRequest){ .resolve = name, .member = member }, error);
}

int manager_method_plan(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = { .known_flags = PLAN_TRY_SCRIPTS | PLAN_BRIEF };
        _cleanup_free_ Error *why = NULL;
        Manager *m = userdata;
        const char *dir;
        int r;

        r = manager_ask_to_inspect(m, message, manager_method_plan, error);
        if (r != 0)
                return r;

        r = job_request_read_any(message, &q, error);
        if (r < 0)
                return r;
        if (!q.kind->previews)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "No plan can be shown for %s", q.kind->name);

        /* The checks of the installer run programs as the owner of its folder. */
        dir = q.options.installer_dir;
        if (dir) {
                r = manager_ask(m, message, job_kind_from_string("install")->action, q.nodes,
                                (const char *const[]){ "kind", q.kind->name, "dir", dir, NULL }, manager_method_plan,
                                error);
                if (r != 0)
                        return r;
        }

        /* The scripts run as root, so trying them takes the right to start the job. */
        if (q.flags & PLAN_TRY_SCRIPTS) {
                r = manager_ask(m, message, q.kind->action, q.nodes,
                                (const char *const[]){ "kind", q.kind->name, "dir", dir ?: "", "old",
                                                       q.options.old ?: "", NULL },
                                manager_method_plan, error);
                if (r != 0)
                        return r;
        }

        r = job_request_window(&q.options, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        r = job_request_check_backup_path(message, &q, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        r = v0_resolve_backup(m->store.dir, &q.options, &why);
        if (r < 0)
                return manager_set_error(error, r, why);

        const ProbeRequest request = {
                .kind = q.kind->name,
                .nodes = q.nodes,
                .options = q.options,
                .try_scripts = q.flags & PLAN_TRY_SCRIPTS,
                .brief = q.flags & PLAN_BRIEF,
        };
        return probe_begin(&m->probes, message, &request, error);
}
