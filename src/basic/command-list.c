/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The functions of problem.h for lists of commands. */

#include "problem.h"
#include "string-util.h"

int next_commands_list(const NextCommands *next, char ***list) {
        FOREACH_ITEM (item, next, items) {
                int r = strv_append_once(list, item->command);
                if (r < 0)
                        return r;
        }
        return 0;
}
