/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A list of tasks for the operator, in the order in which they are to be done. */

#include "protocol/job-notes.h"

#define REPAIR_COMMAND "dhetcd doctor --fix"

typedef struct Tasks {
        Pool *pool;
        Hint *items;
        size_t n;
} Tasks;

#define FOREACH_TASK(task, tasks)                                                                                      \
        for (const Hint *task = (tasks)->items; task && task < (tasks)->items + (tasks)->n; task++)
void tasks_done(Tasks *tasks);

/* These take ownership of both strings. `id` is static, and `command` may be NULL. */
void tasks_add(Tasks *tasks, const char *id, char *text, char *command);
void tasks_add_on(Tasks *tasks, const char *host, const char *id, char *text, char *command);

/* Appends a copy of the task. Its ID and its hints are borrowed. */
void tasks_add_copy(Tasks *tasks, const Hint *task);

bool tasks_have_id(const Tasks *tasks, const char *id);
bool tasks_have_command(const Tasks *tasks, const char *command);

/* Joins the commands of the first tasks with "&&". It stops before a task for another host or without a command.
 * Returns NULL if the first task has no command. Caller frees. */
char *tasks_join_commands(const Tasks *tasks);
