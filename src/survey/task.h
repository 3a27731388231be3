/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The parts of a survey. Each runs in a process of its own, as the account whose files it reads. */

#include <pwd.h>
#include <sys/types.h>

#include "basic/service-account.h"
#include "protocol/host-requests.h"

typedef struct Account {
        uid_t uid;
        gid_t gid;                     /* counts only if the name service does not know the user */
        const ServiceAccount *service; /* has the groups of a unit; NULL: the user's own count */
} Account;

/* Fills in its part of `answer`. It runs in the task's process. */
typedef int (*TaskFunction)(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr);

typedef struct Task {
        const char *what; /* for messages; static */
        pid_t pid;        /* 0: not started */
        int error;        /* why not */
        int output;
} Task;

typedef struct Tasks {
        Task *items;
        size_t n;
        uint64_t deadline; /* CLOCK_BOOTTIME */
} Tasks;

void tasks_done(Tasks *tasks);

/* Starts a task. One that cannot be started is reported by tasks_collect(). */
int tasks_start(Tasks *tasks, const char *what, Account account, TaskFunction run,
                const SurveyRequest *request) _must_check_;

/* Waits for all tasks until the deadline, and merges their answers; arrays are concatenated. A task
 * without an answer gets an entry in "failures". */
int tasks_collect(Tasks *tasks, json_t *answer) _must_check_;

/* Reports in the merged answer that a part could not be tried. */
int answer_add_failure(json_t *answer, const char *what, int error, const Error *why) _must_check_;

/* Finds the account that controls what is at a path: the owner of a link, or else of its target if that is root. */
int account_of_path(const char *path, Account *ret) _must_check_;

/* Returns an error's text as one line in the answer's pool, or NULL if `error` is not negative. */
const char *error_line(SurveyAnswer *answer, int error, const Error *why);
