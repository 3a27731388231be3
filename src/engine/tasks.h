/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A list of tasks for the operator, each with its command. */

#include "protocol/job-notes.h"
#include "work.h"

#define TASKS_MAX 64U

typedef struct Tasks {
        Pool *pool;
        LeftTask items[TASKS_MAX]; /* in the order in which they are to be done */
        size_t n;
} Tasks;

void tasks_done(Tasks *tasks);

/* Takes both strings; `command` may be NULL. */
void tasks_add(Tasks *tasks, const char *id, char *text, char *command);
void tasks_add_on(Tasks *tasks, const char *host, const char *id, char *text, char *command);

/* Logs the tasks, and keeps them in the job's log. */
int tasks_report(Work *w, const Tasks *tasks, Error **reterr) _must_check_;
