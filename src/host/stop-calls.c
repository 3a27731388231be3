/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "stop-calls.h"

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "systemd/unit-run.h"

#define STOP_TIMEOUT (60 * USEC_PER_SEC)
#define ROUNDS_MAX 10U

static int list_units(const Call *c, char ***ret, Error **reterr) {
        _cleanup_free_ char *scripts = format("dhetcd-exec-%s-*", c->job), *calls = format("dhetcd-host-%s-*", c->job),
                            *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *answer = NULL;
        const char *unit;
        int r;

        r = sd_bus_call_method(bus_current(c->bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                               "ListUnitsByPatterns", &error, &answer, "asas", 0, 2, scripts, calls);
        if (r >= 0)
                r = sd_bus_message_enter_container(answer, 'a', "(ssssssouso)");
        while (r >= 0 && (r = sd_bus_message_read(answer, "(ssssssouso)", &unit, NULL, NULL, NULL, NULL, NULL, NULL,
                                                  NULL, NULL, NULL)) > 0)
                if (!streq(unit, own))
                        strv_append(ret, unit);
        return r < 0 ? fail(reterr, r, "the running units cannot be listed: %s", error.message ?: strerror(-r)) : 0;
}

/* One that ends may have begun another just then. */
int stop_calls(const Call *c, Error **reterr) {
        for (unsigned i = 0; i < ROUNDS_MAX; i++) {
                _cleanup_strv_ char **units = NULL;
                int r = list_units(c, &units, reterr);

                if (r < 0 || !units)
                        return r;
                STRV_FOREACH (unit, units) {
                        _cleanup_free_ Error *why = NULL;

                        r = unit_run_verb(c->bus, "StopUnit", *unit, STOP_TIMEOUT, &why);
                        if (r < 0 && r != -ENOENT)
                                return fail(reterr, r, "%s is still running and cannot be stopped: %s", *unit,
                                            CAUSE(why, r));
                }
        }
        return fail(reterr, -EBUSY, "new calls of job %s keep starting on this host", c->job);
}
