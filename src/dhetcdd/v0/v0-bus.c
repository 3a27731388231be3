/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The methods that org.dhetcd1.Manager had in 0.1.0, and whose names are free. Each forwards to today's, with the same
 * rights. A run of the installer, which had an ID and a record of its own, is a job today. */

#include "v0-bus.h"

#include <assert.h>

#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/advice.h"
#include "dhetcdd/manager/job-methods.h"
#include "dhetcdd/manager/probe-methods.h"
#include "dhetcdd/manager/reply.h"
#include "kinds/kinds.h"
#include "systemd/vtable.h"

#define INSTALLS_DIR DHETCD_STATE_DIR "/installs"

/* ---- starting a job ---- */

static const struct {
        const char *member;
        const char *kind;
        RequestParts parts;
} starters[] = {
        { "AddNodes", "add", REQUEST_NODES | REQUEST_OPTIONS },
        { "Rescue", "rescue", REQUEST_OPTIONS },
        { "Repair", "repair", 0 },
        { "Install", "install", REQUEST_INSTALLER_DIR | REQUEST_OPTIONS },
        { "Grow", "grow", REQUEST_INSTALLER_DIR | REQUEST_NODES | REQUEST_OPTIONS },
};

static int method_start(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = {};
        size_t i = 0;
        int r;

        while (!streq(starters[i].member, sd_bus_message_get_member(message))) {
                i++;
                assert(i < ELEMENTSOF(starters));
        }
        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = job_request_read_parts(message, job_kind_from_string(starters[i].kind), starters[i].parts, &q, error);
        if (r < 0)
                return r;
        return manager_start_job(userdata, message, &q, method_start, error);
}

/* ---- runs of the installer ---- */

static const char *install_state(JobState state) {
        switch (state) {
        case JOB_QUEUED:
                return "running";
        case JOB_ROLLED_BACK:
        case JOB_STUCK:
        case JOB_RESCUED:
                return "failed";
        default:
                return job_state_to_string(state);
        }
}

static bool is_install(const Job *j) {
        return j && (streq(j->kind->name, "install") || streq(j->kind->name, "grow"));
}

/* The installer's output is in the journal alone, so there are no "lines". */
static json_t *install_of_job(const Job *j) {
        return json_pack("{ss ss ss s[] ss? so sI sI sI}", "install", j->id, "state", install_state(j->state), "text",
                         j->text ?: "", "lines", "dir", j->options.installer_dir, "nodes",
                         streq(j->kind->name, "grow") ? json_from_strv(j->nodes) : json_array(), "uid",
                         (json_int_t) j->uid, "asked_usec", (json_int_t) j->queued_usec, "ended_usec",
                         (json_int_t) j->ended_usec);
}

/* Returns NULL where 0.1.0 has left no such record. */
static json_t *read_install(const char *id) {
        _cleanup_free_ char *path = format(INSTALLS_DIR "/%s/install.json", id);
        _cleanup_free_ Error *why = NULL;
        json_t *record = NULL;
        int r;

        if (!job_id_is_valid(id))
                return NULL;
        r = json_file_read(path, &record, &why);
        if (r >= 0 || r == -ENOENT)
                return record;
        return json_pack("{ss ss ss?}", "install", id, "state", "unreadable", "text", why ? why->text : NULL);
}

static int method_get_install(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *install = NULL;
        Manager *m = userdata;
        const char *id;
        const Job *j;
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = sd_bus_message_read_basic(message, 's', &id);
        if (r < 0)
                return r;
        j = job_queue_find(&m->store.queue, id);
        if (is_install(j)) { /* GetJob tells everybody as much */
                install = install_of_job(j);
                return manager_reply_json(message, install);
        }

        r = manager_ask(m, message, POLKIT_INSPECT, NULL, NULL, method_get_install, error);
        if (r != 0)
                return r;
        install = read_install(id);
        if (!install)
                return manager_fail(error, -ENOENT, "The installer run '%s' was not found", SHORT(id),
                                    advise("To list the jobs, run", "dhetcd list"));
        return manager_reply_json(message, install);
}

/* Keeps the list sorted, the newest first. Takes the reference. */
static int insert_install(json_t *list, json_t *install) {
        size_t at = 0;

        while (at < json_array_size(list) &&
               json_get_integer(json_array_get(list, at), "asked_usec", 0) > json_get_integer(install, "asked_usec", 0))
                at++;
        (void) json_object_del(install, "lines");
        return json_array_insert_new(list, at, install) < 0 ? -ENOMEM : 0;
}

static int method_list_installs(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *list = json_array();
        _cleanup_(closedirp) DIR *dir = NULL;
        Manager *m = userdata;
        struct dirent *entry;
        int r;

        r = manager_ask(m, message, POLKIT_INSPECT, NULL, NULL, method_list_installs, error);
        if (r != 0)
                return r;

        dir = opendir(INSTALLS_DIR);
        while (dir && (entry = readdir(dir))) {
                json_t *install = read_install(entry->d_name);

                if (install && insert_install(list, install) < 0)
                        return -ENOMEM;
        }
        for (size_t i = 0; i < m->store.queue.n; i++)
                if (is_install(m->store.queue.jobs[i]) &&
                    insert_install(list, install_of_job(m->store.queue.jobs[i])) < 0)
                        return -ENOMEM;
        return manager_reply_json(message, list);
}

/* ---- recovering ---- */

static int method_settle_job(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        return manager_answer_recover_job(userdata, message, /* has_without= */ false, method_settle_job, error);
}

static int method_settle_all(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        _cleanup_strv_ char **running = NULL;
        int r;

        r = manager_recover_all(userdata, message, method_settle_all, &running, error);
        if (r != 0)
                return r;
        r = sd_bus_message_new_method_return(message, &reply);
        if (r < 0)
                return r;
        r = sd_bus_message_append_strv(reply, running);
        if (r < 0)
                return r;
        return sd_bus_send(NULL, reply, NULL);
}

/* ---- the object ---- */

/* Sees each call before the methods do. Plan has other arguments and another answer today. */
static int refuse_old_plan(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        if (sd_bus_message_is_method_call(message, DHETCD_MANAGER, "Plan") <= 0 ||
            sd_bus_message_has_signature(message, "asa{sv}t") <= 0)
                return 0;
        return sd_bus_error_set(error, DHETCD_ERROR_REFUSED,
                                "Plan takes the kind of job as its first argument: call Plan(\"add\", nodes, options, "
                                "flags); see org.dhetcd1(5)");
}

static const sd_bus_vtable v0_vtable[] = {
        SD_BUS_VTABLE_START(0),
        DEPRECATED("AddNodes", "asa{sv}t", ARG(nodes) ARG(options) ARG(flags), "s", ARG(job), method_start),
        DEPRECATED("Rescue", "a{sv}t", ARG(options) ARG(flags), "s", ARG(job), method_start),
        DEPRECATED("Repair", "t", ARG(flags), "s", ARG(job), method_start),
        DEPRECATED("Install", "sa{sv}t", ARG(dir) ARG(options) ARG(flags), "s", ARG(install), method_start),
        DEPRECATED("Grow", "sasa{sv}t", ARG(dir) ARG(nodes) ARG(options) ARG(flags), "s", ARG(install), method_start),
        DEPRECATED("GetInstall", "s", ARG(install), "s", ARG(json), method_get_install),
        DEPRECATED("ListInstalls", "", , "s", ARG(json), method_list_installs),
        DEPRECATED("Look", "", , "s", ARG(json), manager_method_probe),
        DEPRECATED("SettleJob", "s", ARG(job), "", , method_settle_job),
        DEPRECATED("SettleAll", "", , "as", ARG(jobs), method_settle_all),
        SD_BUS_VTABLE_END,
};

int v0_bus_register(Manager *m) {
        int r;

        r = sd_bus_add_object(m->store.bus, &m->v0_slots[0], DHETCD_PATH, refuse_old_plan, m);
        if (r < 0)
                return r;
        return sd_bus_add_object_vtable(m->store.bus, &m->v0_slots[1], DHETCD_PATH, DHETCD_MANAGER, v0_vtable, m);
}
