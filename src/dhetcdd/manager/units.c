/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "units.h"

#include <inttypes.h>

#include "basic/config.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/unit-io.h"
#include "systemd/unit-properties.h"

#define STOP_TIMEOUT_USEC (20 * 60 * USEC_PER_SEC) /* a whole rollback, with restarts of members, fits into it */

static const char worker[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";

/* dhetcd-WHAT-ID.service, with a runtime directory of its own. */
static int open_worker(sd_bus *bus, const char *what, const char *id, const char *description, UnitProperties *ret) {
        _cleanup_free_ char *unit = format("dhetcd-%s-%s.service", what, id), *dir = format("dhetcd-%s-%s", what, id);
        int r;

        if (!unit || !dir)
                return -ENOMEM;
        r = unit_properties_open(bus, unit, description, ret);
        if (r < 0)
                return r;
        unit_property(ret, "Documentation", "as", 1, "man:dhetcd(1)");
        unit_property(ret, "RuntimeDirectory", "as", 1, dir);
        return 0;
}

/* What is stuck is taken up again. The timer does so for a short while only, since it comes again. */
static void set_retry(UnitProperties *p, const Job *j) {
        _cleanup_(config_freep) Config *config = NULL;
        uint64_t budget = 0; /* the worker's own */
        char seconds[24];

        if (j->retry && config_load(NULL, &config, NULL, NULL) >= 0)
                budget = config->retry_budget_usec / USEC_PER_SEC;
        snprintf(seconds, sizeof(seconds), "%" PRIu64, budget);
        unit_property(p, "ExecStart", "a(sasb)", 1, worker, j->without ? 5 : 4, worker, "retry", j->id, seconds,
                      j->without, 0);
}

static void set_writable(UnitProperties *p) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ char *backups = NULL;

        if (config_load(NULL, &config, NULL, NULL) >= 0 && config->backup_directory)
                backups = format("-%s", config->backup_directory);
        unit_property_writable(p, (char *[]){ (char *) DHETCD_STATE_DIR, (char *) "-" UNIT_IO_DIR, backups, NULL });
}

/* The worker that waits for members that were left out is not the job's own: that has ended. */
static int watch_unit_message(sd_bus *bus, const Job *j, sd_bus_message **ret) {
        _cleanup_free_ char *title = format("Waiting for the hosts that job %s left out", j->id);
        UnitProperties p;
        int r;

        r = title ? open_worker(bus, "watch", j->id, title, &p) : -ENOMEM;
        if (r < 0)
                return r;

        unit_property(&p, "Type", "s", "exec");
        unit_property(&p, "ExecStart", "a(sasb)", 1, worker, 3, worker, "watch", j->id, 0);
        unit_property(&p, "After", "as", 2, "network.target", "dbus.service");
        set_writable(&p);
        return unit_properties_close(&p, ret);
}

int job_unit_message(sd_bus *bus, const Job *j, const char *verb, sd_bus_message **ret) {
        bool runs = streq(verb, "run");
        _cleanup_free_ char *what = runs ? job_title(j->kind, j->nodes) : job_phrase(j->kind->noun, j->nodes),
                            *title = format("%s%s (job %s)",
                                            runs                    ? ""
                                            : streq(verb, "revert") ? "Rolling back the "
                                                                    : "Recovering the ",
                                            what, j->id);
        UnitProperties p;
        int r;

        if (!what || !title)
                return -ENOMEM;
        if (streq(verb, "watch"))
                return watch_unit_message(bus, j, ret);
        r = open_worker(bus, "job", j->id, title, &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "exec");
        /* PID 1 itself puts things right when the worker dies of anything, SIGKILL included. It comes first: with each
         * command systemd 239 writes an empty ExecStart= into the unit's file, which counts after a reload. */
        unit_property(&p, "ExecStopPost", "a(sasb)", 1, worker, 3, worker, "recover", j->id, 0);
        if (streq(verb, "retry"))
                set_retry(&p, j);
        else
                unit_property(&p, "ExecStart", "a(sasb)", 1, worker, 3, worker, verb, j->id, 0);
        /* Rolled back, as it was asked to. systemd 239 reads past the list, and takes the length of the next
         * property's name for a status too: it must not be 1 or 11. */
        if (streq(verb, "revert"))
                unit_property(&p, "SuccessExitStatus", "(aiai)", 1, 10, 0);
        unit_property(&p, "TimeoutStopUSec", "t", STOP_TIMEOUT_USEC);
        /* Stopped before these at shutdown, since a rollback needs them. Not after dh-etcd.service: a restart of it
         * would then wait for the stop of the unit that asks for it, and a rollback would hang until its timeout. */
        unit_property(&p, "After", "as", 2, "network.target", "dbus.service");
        if (!streq(verb, "follow"))
                unit_property(&p, "AddRef", "b", 1); /* kept until the daemon has seen its end */
        set_writable(&p);
        return unit_properties_close(&p, ret);
}

int probe_unit_message(sd_bus *bus, const char *id, const char *request, const char *output, sd_bus_message **ret) {
        UnitProperties p;
        int r;

        r = open_worker(bus, "probe", id, "Checking the etcd cluster", &p);
        if (r < 0)
                return r;
        unit_property(&p, "Type", "s", "oneshot");
        unit_property(&p, "AddRef", "b", 1);
        unit_property(&p, "ExecStart", "a(sasb)", 1, worker, 3, worker, "probe", request, 0);
        unit_property_output(&p, output);
        unit_property(&p, "TimeoutStartUSec", "t", PROBE_USEC);
        unit_property_writable(&p, NULL);
        return unit_properties_close(&p, ret);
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

        if (unit)
                ask_systemd(bus, "RestartUnit", unit);
}
