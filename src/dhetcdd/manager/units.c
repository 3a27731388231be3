/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "units.h"

#include <inttypes.h>

#include "basic/config.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/backup/backup-store.h"
#include "protocol/deadlines.h"
#include "systemd/transient-unit.h"
#include "systemd/unit-io.h"
#include "systemd/unit-state.h"

/* The recovery runs within this time: a whole rollback with restarts of members, and then the wait for Deephaven. */
#define STOP_TIMEOUT_USEC (25 * 60 * USEC_PER_SEC + PROCESSES_LIMIT)

static const char worker[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";

/* Completes a unit as dhetcd-WHAT-ID.service, with a runtime directory of its own. */
static int worker_message(sd_bus *bus, const char *what, const char *id, TransientUnit u, sd_bus_message **ret) {
        _cleanup_free_ char *unit = format("dhetcd-%s-%s.service", what, id), *dir = format("dhetcd-%s-%s", what, id);

        u.name = unit;
        u.runtime_directory = dir;
        u.documentation = "man:dhetcd(1)";
        return transient_unit_message(bus, &u, ret);
}

/* systemd logs the description when it starts the unit, so the unit's journal names who asked. */
static char *describe_run(const Job *j) {
        _cleanup_free_ char *what = job_title(j->kind, j->record.order.nodes);
        _cleanup_free_ char *who = requester_to_string(j->record.order.requested_by ?: &(Requester){});

        if (!who)
                return format("%s (job %s)", what, j->id);
        return format("%s (job %s), requested by %s", what, j->id, who);
}

static char *describe_unit(const Job *j, const char *verb) {
        _cleanup_free_ char *what = NULL;

        if (streq(verb, "run"))
                return describe_run(j);

        what = job_phrase(j->kind->noun, j->record.order.nodes);
        if (streq(verb, "revert"))
                return format("Rolling back the %s (job %s)%s%s", what, j->id, j->record.why_revert ? ", " : "",
                              j->record.why_revert ?: "");
        return format("Recovering the %s (job %s)", what, j->id);
}

int job_unit_message(sd_bus *bus, const Job *j, const char *verb, sd_bus_message **ret) {
        _cleanup_free_ char *title = describe_unit(j, verb), *backups = NULL;
        const char *argv[6] = { worker, verb, j->id };
        _cleanup_(config_freep) Config *config = NULL;
        char seconds[24] = "0"; /* the worker's own budget */

        if (config_load(NULL, &config, NULL, NULL) >= 0 && config->backup_directory)
                backups = format("-%s", config->backup_directory);

        /* The timer retries a stuck job for a short while only, since it comes again. */
        if (j->retry && config)
                (void) snprintf(seconds, sizeof(seconds), "%" PRIu64, config->retry_budget_usec / USEC_PER_SEC);
        if (streq(verb, "retry")) {
                argv[3] = seconds;
                argv[4] = j->record.without;
        }

        TransientUnit u = {
                .description = title,
                .argv = argv,
                /* A rollback at shutdown needs these. With dh-etcd.service among them, a restart of etcd would wait for
                 * the stop of the unit that asks for it. */
                .after = (const char *const[]){ "network.target", "dbus.service", NULL },
                .writable = (char *[]){ (char *) DHETCD_STATE_DIR, (char *) "-" UNIT_IO_DIR, backups, NULL },
        };

        /* PID 1 itself starts the recovery when the worker dies of anything, SIGKILL included. */
        u.stop_argv = (const char *const[]){ worker, "recover", j->id, NULL };
        u.stop_timeout = STOP_TIMEOUT_USEC;
        if (streq(verb, "revert"))
                u.success_status = 10; /* rolled back, as requested */
        return worker_message(bus, "job", j->id, u, ret);
}

int probe_unit_message(sd_bus *bus, const char *id, const char *request, const char *output, sd_bus_message **ret) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ char *scratch = NULL;

        /* The plan of a restore unpacks or fetches its backup there. */
        if (config_load(NULL, &config, NULL, NULL) >= 0)
                scratch = format("-%s", BACKUP_HOME(config));

        const TransientUnit u = {
                .description = "Checking the etcd cluster",
                .type = "oneshot",
                .argv = (const char *const[]){ worker, "probe", request, NULL },
                .start_timeout = PROBE_USEC,
                .output = output,
                .writable = (char *[]){ scratch, (char *) "-" UNIT_IO_DIR, NULL },
        };

        return worker_message(bus, "probe", id, u, ret);
}

bool unit_is_masked(sd_bus *bus, const char *unit) {
        _cleanup_free_ char *state = unit_read_property(bus, unit, "LoadState");

        return streq(state, "masked");
}

static void ask_systemd(sd_bus *bus, const char *method, const char *unit) {
        (void) sd_bus_call_method_async(bus, NULL, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, method, NULL, NULL,
                                        "ss", unit, "replace");
}

void start_recovery_timer(sd_bus *bus) {
        ask_systemd(bus, "StartUnit", "dhetcd-recover.timer");
}

/* The administrator's own unit, if there is one: contrib/notify. What it still reports of the job is out of date. */
void start_notify_unit(sd_bus *bus, const Job *j) {
        _cleanup_free_ char *unit = format("dhetcd-notify@%s.service", j->id);

        ask_systemd(bus, "RestartUnit", unit);
}
