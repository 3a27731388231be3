/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-leftovers.h"

#include <assert.h>
#include <inttypes.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "transient-unit.h"

#define ROUNDS_MAX 8U
#define PIDS_MAX 1024U /* in one round */
#define SCOPE_TIMEOUT (20 * USEC_PER_SEC)

typedef struct Pids {
        uint32_t items[PIDS_MAX];
        size_t n;
} Pids;

static int list_processes(sd_bus *bus, const char *unit, Pids *ret, Error **reterr) {
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        int r;

        r = sd_bus_call_method(bus_current(bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "GetUnitProcesses",
                               &error, &reply, "s", unit);
        if (r < 0)
                return fail(reterr, r, "the processes of %s are unknown: %s", unit, error.message ?: strerror(-r));

        r = sd_bus_message_enter_container(reply, 'a', "(sus)");
        if (r < 0)
                return r;

        for (ret->n = 0; ret->n < PIDS_MAX; ret->n++) {
                r = sd_bus_message_read(reply, "(sus)", NULL, ret->items + ret->n, NULL);
                if (r <= 0)
                        return r;
        }
        return 0;
}

static int start_scope(sd_bus *bus, const char *unit, const Pids *pids, Error **reterr) {
        _cleanup_free_ char *scope = format("deephaven-%" PRIu64 ".scope", now_boot()),
                            *description = format("Processes that %s has started", unit);

        return transient_scope_run(bus, scope, description, pids->items, pids->n, SCOPE_TIMEOUT, reterr);
}

int unit_release_leftovers(sd_bus *bus, const char *unit, Error **reterr) {
        _cleanup_free_ Error *why = NULL;

        assert(bus);
        assert(unit);

        /* A process may fork or exit while it is being moved, so only an empty unit ends the loop. */
        for (unsigned round = 0; round < ROUNDS_MAX; round++) {
                Pids pids = {};
                int r;

                r = list_processes(bus, unit, &pids, reterr);
                if (r < 0)
                        return r;
                if (pids.n == 0)
                        return 0;

                (void) (start_scope(bus, unit, &pids, &why) < 0);
        }
        return fail(reterr, -EBUSY, "%s still has processes: %s", unit, why ?: PLAIN("they keep starting others"));
}
