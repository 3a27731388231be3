/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "context.h"

int manager_ask(Manager *m, sd_bus_message *message, const char *action, char *const *nodes, const char *const *details,
                sd_bus_message_handler_t self, sd_bus_error *error) {
        _cleanup_free_ char *all = strv_join(nodes, " ");
        const char *with_nodes[16] = { "nodes", all };
        int r;

        for (size_t i = 0; details && details[i] && i + 3 < ELEMENTSOF(with_nodes); i++)
                with_nodes[i + 2] = details[i];
        r = polkit_check(m->polkit, message, action, with_nodes, self, m, error);
        if (r < 0)
                return r;
        return r == 0;
}

int manager_ask_to_inspect(Manager *m, sd_bus_message *message, sd_bus_message_handler_t self, sd_bus_error *error) {
        int r;

        r = polkit_check(m->polkit, message, POLKIT_INSPECT, NULL, self, m, error);
        if (r < 0)
                return r;
        return r == 0;
}

int manager_read_first(sd_bus_message *message, const char **ret) {
        int r;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;

        return sd_bus_message_read_basic(message, 's', ret);
}
