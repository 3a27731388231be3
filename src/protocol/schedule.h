/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An addition or a replacement that is requested for a date. */

#include "basic/record.h"
#include "job-record.h"

typedef struct Schedule {
        Pool *pool;
        char *const *nodes; /* the first one names the timer */
        JobOptions options;
        const char *on;                /* a calendar event */
        const char *until;             /* "05:00", or "" */
        unsigned uid;                  /* the account that made the call */
        const Requester *requested_by; /* NULL before 1.3.0 */
        uint64_t made_usec;            /* 0 before 1.3.0 */
} Schedule;
DECLARE_RECORD(Schedule, schedule);

/* Returns the kind of job that a schedule with these options starts. */
const char *schedule_kind(const JobOptions *options);

/* Returns "addition of A, B", or "replacement of OLD with A" if `old` is not NULL. Caller frees. */
char *schedule_subject(char *const *nodes, const char *old);

/* Returns whether both have the same nodes, in any order, and the same time and window. */
bool schedules_coincide(const Schedule *a, const Schedule *b);

/* Returns whether both have the same options, apart from those that record what was approved at the time. */
bool schedules_have_same_options(const Schedule *a, const Schedule *b);

/* The newest date of a schedule that has got a job. */
typedef struct ScheduleTurn {
        Pool *pool;
        const char *on; /* of the schedule */
        const char *job;
        uint64_t date_usec;
        uint64_t usec; /* no date up to this time gets another job */
        bool missed;   /* the job was refused instead of being started */
} ScheduleTurn;
DECLARE_RECORD(ScheduleTurn, schedule_turn);

/* Why a timer will not do what its owner expects. */
#define TIMER_NO_TIME "no-time"
#define TIMER_STOPPED "stopped"
#define TIMER_NOT_ARMED "not-armed"
#define TIMER_EXPIRED "expired"
#define TIMER_RANDOM_DELAY "random-delay"
#define TIMER_OVERRIDDEN "overridden"
#define TIMER_BLOCKED "blocked"
#define TIMER_WAITING "waiting"

typedef struct TimerFault {
        const char *id;
        const char *text; /* follows the name of the timer */
        const char *verb; /* of systemctl, which fixes or shows the fault */
} TimerFault;

/* Returns NULL for NULL and for an unknown ID. */
const TimerFault *timer_fault_find(const char *id);

/* Returns the sentence that reports the fault. `waits_for` is as in ScheduleEntry. Caller frees. */
char *timer_fault_text(const TimerFault *fault, const char *timer, char *const *waits_for);

/* Returns the unit to which the fault's verb applies: the last one that the timer is waiting for, or else the timer. */
const char *timer_fault_unit(const TimerFault *fault, const char *timer, char *const *waits_for);

/* The warning for ScheduleEntry.persistent. It is not a fault ID, because a timer can have a fault as well. */
extern const TimerFault timer_persistent;

typedef struct ScheduleEntry {
        Schedule schedule;
        const char *timer;        /* the name of an admin's timer; NULL for a stored schedule */
        const char *unreadable;   /* why it will not run; it then has one node, and no valid date */
        const Error *damage;      /* no field: the same with its commands, where the schedule was read; or NULL */
        const char *calendar;     /* with `unreadable`: the timer's OnCalendar=, if that can be read */
        uint64_t since_usec;      /* when it was made, or else when its file was written */
        const ScheduleTurn *last; /* NULL: no date has got a job */
        const char *fault;        /* the ID of a TimerFault, or NULL */
        char *const *waits_for;   /* with TIMER_WAITING: the result of unit_list_awaited() for the timer */
        bool persistent;          /* the admin's timer has Persistent=true */
        uint64_t next_usec;       /* 0: no date is left */
        const json_t *asked_usec, *armed; /* 0.1.0 stored these, and they are passed on */
} ScheduleEntry;
DECLARE_RECORD_PART(ScheduleEntry, schedule_entry);

/* Returns the calendar event of the schedule's dates, or NULL if it is unknown. */
static inline const char *schedule_calendar(const ScheduleEntry *entry) {
        return entry->unreadable ? entry->calendar : entry->schedule.on;
}

/* The answer of ListSchedules, an array; see record-array.h. */
typedef struct ScheduleList {
        Pool *pool;
        ScheduleEntry *items;
        size_t n_items;
} ScheduleList;
DECLARE_RECORD(ScheduleList, schedule_list);

/* Returns the schedule that has this node among its nodes, or NULL. */
const ScheduleEntry *schedule_list_find(const ScheduleList *list, const char *node);
