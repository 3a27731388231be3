/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The steps that bring etcd and Deephaven back. */

#include "basic/names.h"
#include "basic/string-util.h"
#include "next-steps-parts.h"
#include "protocol/deephaven-facts.h"

static void restore_member(const ProcessNote *member, Tasks *tasks) {
        if (streq(member->command, START_ETCD_COMMAND))
                return tasks_add_on(tasks, member->host, "start-etcd", xstrdup("Start etcd"), xstrdup(member->command));

        tasks_add_on(tasks, member->host, "check-etcd",
                     xstrdup("Find out why etcd does not serve. Run \"" START_ETCD_COMMAND
                             "\" only if its configuration, data directory and version are right"),
                     xstrdup(member->command ?: "dhetcd doctor"));
}

void steps_restore_etcd(const EtcdTrouble *etcd, char *const *replaced, Tasks *tasks) {
        if (!etcd)
                return;

        FOREACH_ITEM (member, etcd, members)
                if (!strv_contains(replaced, member->host))
                        restore_member(member, tasks);

        if (etcd->n_members == 0 && streq(etcd->state, ETCD_DOWN))
                tasks_add(tasks, "check-etcd", xstrdup("Find out why etcd has no quorum"), xstrdup("dhetcd doctor"));
}

static const struct {
        const char *condition, *id, *verb, *text;
} remedies[] = {
        { SERVICE_STOPPED, "start-services", "start", "Start the services that are down" },
        { SERVICE_UNKNOWN, "check-services", "status", "Make sure that the services that may be down are running" },
        { SERVICE_FAILING, "check-services", "status", "Find out why services are failing" },
        { SERVICE_STARTING, "check-services", "status", "Check that the services have finished starting" },
};

/* The services are those of one host. */
static char *command_for(const ProcessNotes *services, const char *verb) {
        _cleanup_strv_ char **known = NULL;

        FOREACH_ITEM (service, services, items)
                if (service->name && !service->unknown)
                        strv_append(&known, service->name);

        if (services->n_items > 1 && known)
                return monit_command_for_each(services->items->account, verb, known);
        return xstrdup(services->items->command ?: DH_MONIT " summary");
}

/* The note lists the configuration server first, and so its host comes first. */
static void add_remedies(const DeephavenNote *note, size_t remedy, Tasks *tasks) {
        const char *condition = remedies[remedy].condition;
        _cleanup_(process_notes_done) ProcessNotes all = deephaven_note_select(note, condition, /* host= */ NULL);

        FOREACH_ITEM (service, &all, items) {
                _cleanup_(process_notes_done) ProcessNotes there =
                        deephaven_note_select(note, condition, service->host);

                if (there.n_items > 0 && there.items->name == service->name)
                        tasks_add_on(tasks, service->host, remedies[remedy].id, xstrdup(remedies[remedy].text),
                                     command_for(&there, remedies[remedy].verb));
        }
}

void steps_start_deephaven(const Situation *s, Tasks *tasks) {
        const DeephavenNote *note = s->deephaven;

        if (!note)
                return;

        for (size_t i = 0; i < ELEMENTSOF(remedies); i++)
                add_remedies(note, i, tasks);

        FOREACH_ITEM (host, note, unasked)
                tasks_add_on(tasks, host->host, "check-services",
                             xstrdup("Check whether the installer has stopped Deephaven, and start what is down"),
                             xstrdup(host->command ?: DH_MONIT " summary"));

        /* The job does not know which services were running before somebody else stopped them. */
        if (deephaven_was_already_down(note))
                tasks_add(tasks, "check-services",
                          xstrdup("Check whether Deephaven is running, and start it unless it is stopped on purpose. "
                                  "If an installer on another host has stopped it, the summary of that job has the "
                                  "commands. To list the services that monit does not report as OK"),
                          xstrdup("dhetcd doctor"));
}
