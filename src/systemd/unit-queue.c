/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-queue.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "system-bus.h"
#include "unit-state.h"

#define AWAITED_MAX 5U

static int append_awaited(sd_bus *bus, const char *unit, char ***list) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        _cleanup_(unit_state_done) UnitState state = {};
        const char *name;
        int r;

        r = unit_read_state(bus, unit, &state, NULL);
        if (r < 0 || state.job == 0)
                return r;

        r = sd_bus_call_method(bus_current(bus), SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "GetJobBefore", NULL,
                               &reply, "u", state.job);
        if (r < 0)
                return r;

        r = sd_bus_message_enter_container(reply, 'a', "(usssoo)");
        if (r < 0)
                return r;

        while ((r = sd_bus_message_read(reply, "(usssoo)", NULL, &name, NULL, NULL, NULL, NULL)) > 0)
                if (strv_length(*list) < AWAITED_MAX)
                        strv_append_once(list, name);
        return r;
}

int unit_list_awaited(sd_bus *bus, const char *unit, char ***ret) {
        _cleanup_strv_ char **awaited = NULL;
        int r;

        r = append_awaited(bus, unit, &awaited);
        if (r < 0)
                return r;

        /* The list grows during this loop. A query fails if its job has just finished, which is harmless. */
        for (size_t i = 0; i < strv_length(awaited); i++)
                append_awaited(bus, awaited[i], &awaited);

        *ret = TAKE_PTR(awaited);
        return 0;
}
