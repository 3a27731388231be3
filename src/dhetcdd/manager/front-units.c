/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "front-units.h"

#include "basic/names.h"
#include "basic/node-name.h"
#include "disk/add-timer.h"
#include "disk/schedule-dates.h"
#include "systemd/unit-run.h"
#include "systemd/unit-state.h"

#define LIST_TIMEOUT (10 * USEC_PER_SEC)

void front_units_done(FrontUnits *units) {
        free(units->items);
        pool_free(units->pool);
}

/* A schedule that has missed its only time requests no job, so a manual timer must have started its unit. */
static bool runs_stored_schedule(const char *unit) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        _cleanup_free_ char *node = node_name_of_unit(unit);

        add_timers_read(ADD_TIMERS_DIR, &all);

        FOREACH_ITEM (entry, &all, items)
                if (streq(entry->schedule.nodes[0], node))
                        return !schedule_is_spent(entry) || !entry->last->missed;
        return false;
}

static int append_front_unit(sd_bus *bus, const char *name, uint32_t start_job, FrontUnits *units, Error **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        FrontUnit unit;
        int r;

        r = unit_read_state(bus, name, &state, reterr);
        if (r < 0)
                return r;

        unit = (FrontUnit){
                .name = pool_strdup(&units->pool, name),
                .node = pool_take(&units->pool, node_name_of_unit(name)),
                .start_job = start_job,
                .started_usec = state.started,
        };

        units->items = xreallocarray(units->items, units->n_items + 1, sizeof(FrontUnit));
        units->items[units->n_items++] = unit;
        return 0;
}

int front_units_list(sd_bus *bus, bool scheduled, FrontUnits *ret, Error **reterr) {
        const char *pattern = scheduled ? "dhetcd-scheduled@*.service" : "dhetcd-add@*.service";
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL, *reply = NULL;
        const char *name, *state, *job_type;
        uint32_t job;
        int r;

        r = sd_bus_message_new_method_call(bus, &call, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                           "ListUnitsByPatterns");
        if (r < 0)
                return r;

        r = sd_bus_message_append(call, "asas", 0, 1, pattern);
        if (r < 0)
                return r;

        r = unit_call(bus, call, pattern, LIST_TIMEOUT, &reply, reterr);
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(reply, 'a', "(ssssssouso)");
        if (r < 0)
                return r;

        while ((r = sd_bus_message_read(reply, "(ssssssouso)", &name, NULL, NULL, &state, NULL, NULL, NULL, &job,
                                        &job_type, NULL)) > 0) {
                bool starting = streq(job_type, "start") || streq(job_type, "restart");

                if ((!starting && !streq(state, "failed")) || (scheduled && runs_stored_schedule(name)))
                        continue;

                r = append_front_unit(bus, name, starting ? job : 0, ret, reterr);
                if (r < 0)
                        return r;
        }
        return r;
}
