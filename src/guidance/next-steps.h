/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Decides what the operator should do next. The summary of a job, its mail, the doctor and the refusals about
 * cluster.cnf all take their commands from next_steps_find(), so they cannot disagree. dhetcd-next-steps(7) lists the
 * IDs of the tasks. */

#include "situation.h"

typedef struct NextSteps {
        Pool *pool;
        Tasks next;
        Tasks give_up;                     /* the alternative to completing an addition; empty if there is none */
        UnfinishedInstallation unfinished; /* only with SiteFacts.unfinished */
} NextSteps;

void next_steps_done(NextSteps *steps);

/* Reads no file and makes no call. The result borrows from the situation. */
void next_steps_find(const Situation *s, NextSteps *ret);

/* Returns the sentence that precedes the hints of a step. */
const char *task_hints_title(const Hint *task);
