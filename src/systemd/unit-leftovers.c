/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-leftovers.h"

#include <assert.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "unit-run.h"

#define ROUNDS_MAX 8U
#define PIDS_MAX 1024U /* in one round */
#define SCOPE_TIMEOUT (20 * USEC_PER_SEC)

typedef struct Pids {
        uint32_t items[PIDS_MAX];
        size_t n;
} Pids;

static int list_processes(sd_bus *bus, const char *unit, Pids *ret, char **reterr) {
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        int r;

        r = sd_bus_call_method(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "GetUnitProcesses", &error, &reply,
                               "s", unit);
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

static int append_pids(sd_bus_message *m, const Pids *pids) {
        int r = 0;

        RET_GATHER(r, sd_bus_message_open_container(m, 'r', "sv"));
        RET_GATHER(r, sd_bus_message_append(m, "s", "PIDs"));
        RET_GATHER(r, sd_bus_message_open_container(m, 'v', "au"));
        RET_GATHER(r, sd_bus_message_append_array(m, 'u', pids->items, pids->n * sizeof(uint32_t)));
        RET_GATHER(r, sd_bus_message_close_container(m));
        RET_GATHER(r, sd_bus_message_close_container(m));
        return r;
}

static int start_scope(sd_bus *bus, const char *unit, const Pids *pids, char **reterr) {
        _cleanup_free_ char *scope = format("deephaven-%" PRIu64 ".scope", now_boot()),
                            *description = format("Processes that %s has started", unit);
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *m = NULL;
        int r;

        if (!scope || !description)
                return -ENOMEM;

        r = sd_bus_message_new_method_call(bus, &m, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                           "StartTransientUnit");
        if (r < 0)
                return r;

        RET_GATHER(r, sd_bus_message_append(m, "ss", scope, "fail"));
        RET_GATHER(r, sd_bus_message_open_container(m, 'a', "(sv)"));
        RET_GATHER(r, sd_bus_message_append(m, "(sv)", "Description", "s", description));
        RET_GATHER(r, sd_bus_message_append(m, "(sv)", "CollectMode", "s", "inactive-or-failed"));
        RET_GATHER(r, append_pids(m, pids));
        RET_GATHER(r, sd_bus_message_close_container(m));
        RET_GATHER(r, sd_bus_message_append(m, "a(sa(sv))", 0));
        if (r < 0)
                return r;

        return unit_run(bus, m, scope, SCOPE_TIMEOUT, NULL, reterr);
}

int unit_release_leftovers(sd_bus *bus, const char *unit, char **reterr) {
        _cleanup_free_ char *why = NULL;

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
        return fail(reterr, -EBUSY, "%s still has processes: %s", unit, why ?: "they keep starting others");
}
