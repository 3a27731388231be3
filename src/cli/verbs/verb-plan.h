/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdint.h>

#include "protocol/probe.h"

typedef enum PlanUse {
        PLAN_SHOW,
        PLAN_ASK,     /* a question follows it */
        PLAN_REFUSAL, /* for a schedule: tries the scripts, shows only a refusal, and notes the installer's version */
} PlanUse;

/* Asks what a job of this kind would do, and prints it. `window` is as of client_append_request(). An exit code. */
int plan_job(const char *kind, char **nodes, uint64_t window, PlanUse use);

/* Prints a table of the changes of cluster.cnf, if there are any. */
void print_pending_changes(const CnfChange *changes, size_t n);

/* On a terminal, shows the plan and then `what`, and asks for confirmation. Returns an exit code. */
int plan_and_confirm(const char *kind, char **nodes, const char *what);

/* The same for a job that removes the member `old`. `nodes` are those of the request. */
int confirm_removal(const char *kind, const char *old, char **nodes);
