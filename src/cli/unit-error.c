/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-error.h"

#include <fnmatch.h>
#include <systemd/sd-daemon.h>
#include <systemd/sd-login.h>

#include "basic/event.h"
#include "basic/problem.h"
#include "basic/string-util.h"
#include "cli.h"

static char **units; /* whose journals show the event */

static void add_unit(char *taken) {
        _cleanup_free_ char *unit = taken;

        strv_append_once(&units, unit);
}

void unit_error_add_nodes(char *const *nodes) {
        STRV_FOREACH (node, nodes)
                if (address_check(*node) >= 0)
                        add_unit(format("dhetcd-add@%s.service", *node));
}

static void log_unit_error(const char *unit, const Error *error) {
        _cleanup_strv_ char **commands = NULL;

        /* journald cannot tell the unit of a process that has already exited. */
        add_unit(xstrdup(unit));
        if (fnmatch("dhetcd-scheduled@*", unit, 0) == 0)
                add_unit(format("dhetcd-add%s", strchr(unit, '@')));

        hints_list_commands(error->hints, error->n_hints, &commands);
        log_event(EVENT_UNIT_ERROR, LOG_WARNING,
                  &(EventContext){ .unit = unit, .job_units = units, .commands = commands }, "%s", error->text);
}

int unit_error_report(const Error *error) {
        _cleanup_free_ char *unit = NULL;

        if (args.unit && getenv("JOURNAL_STREAM") && sd_pid_get_unit(0, &unit) >= 0)
                log_unit_error(unit, error);
        else
                (void) print_failure("", error, -EIO);

        if (args.unit)
                (void) sd_notifyf(0, "STATUS=%s", error_first_cause(error, -EIO));
        return EXIT_FAILED;
}

int unit_error_take(Error *error) {
        _cleanup_free_ Error *owned = error;

        return unit_error_report(owned);
}
