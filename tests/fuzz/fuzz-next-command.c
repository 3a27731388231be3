/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A message, which may come from another host. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "guidance/next-command.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *message = strndup((const char *) data, size);
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_json_ json_t *json = NULL;
        NextCommands next = {};

        MUST(next_commands_parse(&next, &pool, message) >= 0);
        MUST(next.n_items <= NEXT_COMMANDS_MAX);
        FOREACH_ITEM (one, &next, items) {
                MUST(*one->command && !strchr(one->command, '\n'));
                MUST(!one->host || address_check(one->host) >= 0);
        }

        json = record_write(next_commands_type(), &next);
        MUST(json);
        return 0;
}
