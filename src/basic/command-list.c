/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The functions of problem.h for lists of commands. */

#include <assert.h>

#include "problem.h"
#include "string-util.h"

int next_commands_add(NextCommands *next, Pool **pool, NextCommand command) {
        NextCommand *items;

        assert(command.command);

        if (next->n_items >= NEXT_COMMANDS_MAX)
                return 0;
        FOREACH_ITEM (known, next, items)
                if (streq(known->command, command.command) && streq(known->host, command.host))
                        return 0;

        items = pool_calloc(pool, next->n_items + 1, sizeof(NextCommand));
        if (!items)
                return -ENOMEM;
        if (next->items)
                memcpy(items, next->items, next->n_items * sizeof(NextCommand));

        items[next->n_items++] = command;
        next->items = items;
        return 0;
}

int next_commands_list(const NextCommands *next, char ***list) {
        FOREACH_ITEM (item, next, items) {
                int r = strv_append_once(list, item->command);
                if (r < 0)
                        return r;
        }
        return 0;
}
