/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Turns a request into the command that an operator can type to make it again. */

#include "protocol/job-options.h"

typedef struct JobCommand {
        const char *verb;   /* may differ from the kind of the original job, as "install" does after "grow" */
        JobOptions options; /* only the members are read, so a caller may change them */
        char *const *nodes; /* NULL if the verb takes none */
        const char *extra;  /* one more option, such as "force" or "leave-out=10.0.0.2"; it replaces its old value */
        const char *on;     /* the time, for the verb "schedule" */
} JobCommand;

static inline bool job_is_unattended(const JobOptions *o) {
        return o->scheduled_for || o->timer;
}

/* For a scheduled job, returns the next future time with the same weekday, for --on=. Otherwise NULL. Caller frees. */
char *same_time_next_week(const JobOptions *options);

/* The command has every option that the verb accepts, except for an --until= whose window will have passed. Caller
 * frees. */
char *job_command(const JobCommand *command);

/* Returns the command that schedules this addition or replacement. `on` may be NULL if unknown. Caller frees. */
char *job_command_scheduled(const JobCommand *command, const char *on);

/* As advise_on(), with job_command(). After a scheduled job, no hint runs the installer at once: the command schedules
 * the job again, and the result for "dhetcd install" is NULL. */
Advice *advise_job(const char *host, const char *purpose, const JobCommand *command) _must_check_;

/* Advises removing a dead member, and then adding its rebuilt host at the same address with "dhetcd grow". */
Advice *advise_removal_then_growth(const char *old, const JobOptions *options, char *const *nodes) _must_check_;
