/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A schedule is dhetcd-add@NODE.timer with a drop-in, DIR/dhetcd-add@NODE.timer.d/50-schedule.conf, which has the date,
 * and, as a comment, the request:
 *
 *   {"format": 1, "nodes": [NODE, …], "options": {…}, "on": DATE, "until": "05:00" or "", "uid": who requested it}
 *
 * NODE is the first of its nodes. */

#include "basic/json-util.h"

#define ADD_TIMERS_DIR "/etc/systemd/system"

char *add_timer_name(const char *node);
char *add_timer_path(const char *dir, const char *node); /* of the drop-in */

/* Returns whether the text is safe after OnCalendar=: nothing in it ends the line or expands. Only systemd can check
 * the rest. */
bool add_timer_takes(const char *on);

int add_timer_write(const char *dir, const char *node, const json_t *schedule, char **reterr) _must_check_;
/* Removes a schedule, keeping the operator's own drop-ins. Returns 0 also if there is none. */
int add_timer_remove(const char *dir, const char *node, char **reterr) _must_check_;

/* Returns all schedules, or NULL on OOM. One that cannot be read has only its node, no valid date, and the cause as
 * "unreadable". */
json_t *add_timers_read(const char *dir);
