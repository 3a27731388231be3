/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The functions of problem.h for lists of commands. */

#include "problem.h"
#include "string-util.h"

void next_commands_list(const NextCommands *next, char ***list) {
        FOREACH_ITEM (item, next, items)
                strv_append_once(list, item->command);
}
