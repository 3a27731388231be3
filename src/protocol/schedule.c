/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "schedule.h"

/* clang-format off */
DEFINE_RECORD(Schedule, schedule,
        FIELD(nodes, .required = true),
        FIELD(options, .required = true),
        FIELD(on, .required = true),
        FIELD(until, .required = true),
        FIELD(uid));

DEFINE_RECORD(ScheduleEntry, schedule_entry,
        FIELD_RECORD(schedule, schedule, .flat = true),
        FIELD(unreadable),
        FIELD(asked_usec),
        FIELD(armed),
        FIELD(next_usec));

DEFINE_RECORD(ScheduleList, schedule_list,
        FIELD_LIST(items, schedule_entry));
/* clang-format on */

const ScheduleEntry *schedule_list_find(const ScheduleList *list, const char *node) {
        FOREACH_ITEM (entry, list, items)
                if (strv_contains(entry->schedule.nodes, node))
                        return entry;
        return NULL;
}
