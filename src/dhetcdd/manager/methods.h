/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "context.h"

/* The methods that start or change a job. */

ManagerMethod manager_method_start_job;
ManagerMethod manager_method_claim_job;
ManagerMethod manager_method_cancel_job;
ManagerMethod manager_method_stop_job;
ManagerMethod manager_method_rollback_job;
ManagerMethod manager_method_recover_job;
ManagerMethod manager_method_recover_all;
ManagerMethod manager_method_take_over;

/* The methods that a probe answers. manager_method_probe() handles Probe and Examine. */

ManagerMethod manager_method_probe;
ManagerMethod manager_method_resolve;
ManagerMethod manager_method_plan;

/* The methods for schedules. */

ManagerMethod manager_method_schedule;
ManagerMethod manager_method_unschedule;
ManagerMethod manager_method_add_scheduled;
ManagerMethod manager_method_list_schedules;

/* The methods that show jobs. */

ManagerMethod manager_method_list_jobs;
ManagerMethod manager_method_get_job;
ManagerMethod manager_method_get_changes;
ManagerMethod manager_method_get_commands;

/* Finds the job that the first argument names in the queue, or explains why it is not there. */
int manager_find_job(Manager *m, sd_bus_message *message, Job **ret, sd_bus_error *error) _must_check_;

ManagerMethod manager_method_get_history;
