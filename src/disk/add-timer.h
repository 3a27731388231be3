/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A schedule is dhetcd-add@NODE.timer with a drop-in, DIR/dhetcd-add@NODE.timer.d/50-schedule.conf, which has the date,
 * and, as a comment, the record. NODE is the first of its nodes. Beside the drop-in, last.json has the newest date that
 * has got a job. */

#include "protocol/schedule.h"

#define ADD_TIMERS_DIR "/etc/systemd/system"

char *add_timer_name(const char *node);
char *add_timer_of(const ScheduleEntry *entry);
char *add_timer_service(const char *node);               /* the unit that the timer starts */
char *add_timer_path(const char *dir, const char *node); /* of the drop-in */

/* Returns whether the text is safe after OnCalendar=: nothing in it ends the line or expands. Only systemd can check
 * the rest. */
bool add_timer_takes(const char *on);

int add_timer_write(const char *dir, const char *node, const Schedule *schedule, Error **reterr) _must_check_;
int add_timer_note(const char *dir, const char *node, const ScheduleTurn *turn, Error **reterr) _must_check_;
/* Removes a schedule, keeping the operator's own drop-ins. Returns 0 also if there is none. */
int add_timer_remove(const char *dir, const char *node, Error **reterr) _must_check_;

/* Reads all schedules, the unreadable ones too. */
void add_timers_read(const char *dir, ScheduleList *ret);
