/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An addition that is requested for a date. */

#include "basic/record.h"

typedef struct Schedule {
        Pool *pool;
        char *const *nodes;    /* the first one names the timer */
        const json_t *options; /* of the job */
        const char *on;        /* a calendar event */
        const char *until;     /* "05:00", or "" */
        unsigned uid;          /* who requested it */
} Schedule;
DECLARE_RECORD(Schedule, schedule);

typedef struct ScheduleEntry {
        Schedule schedule;
        const char *unreadable;           /* why it will not run; it then has one node, and no valid date */
        uint64_t next_usec;               /* 0: no date is left */
        const json_t *asked_usec, *armed; /* 0.1.0 stored these, and they are passed on */
} ScheduleEntry;
DECLARE_RECORD_PART(ScheduleEntry, schedule_entry);

/* The answer of ListSchedules, an array; see record-array.h. */
typedef struct ScheduleList {
        Pool *pool;
        ScheduleEntry *items;
        size_t n_items;
} ScheduleList;
DECLARE_RECORD(ScheduleList, schedule_list);

/* Returns the schedule that has this node among its nodes, or NULL. */
const ScheduleEntry *schedule_list_find(const ScheduleList *list, const char *node);
