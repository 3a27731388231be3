/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "problem.h"

#include <assert.h>

#include "string-util.h"

#define PROBLEM_SIZE_MAX (1024U * 1024U)

/* clang-format off */
DEFINE_RECORD(NextCommand, next_command,
        FIELD(command, .required = true),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(text));

DEFINE_RECORD(NextCommands, next_commands,
        FIELD_LIST(items, next_command, .key = "next"));

DEFINE_RECORD(Quotation, quotation,
        FIELD(source, .required = true),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD(lines),
        FIELD(restricted));

DEFINE_RECORD(Error, problem,
        FIELD(text, .required = true),
        FIELD(host, .empty = EMPTY_NULL),
        FIELD_LIST(evidence, quotation),
        FIELD(joined, .empty = EMPTY_OMIT),
        FIELD_RECORD(next, next_commands, .flat = true));
/* clang-format on */

int problem_of_reply(sd_bus_message *reply, Pool **pool, Error *ret) {
        const char *text;

        if (sd_bus_message_rewind(reply, true) < 0 || sd_bus_message_read(reply, "ss", NULL, &text) <= 0 ||
            strlen(text) > PROBLEM_SIZE_MAX)
                return -ENODATA;

        return record_read(problem_type(), pool_take_json(pool, json_loads(text, JSON_REJECT_DUPLICATES, NULL)), pool,
                           ret, NULL);
}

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
