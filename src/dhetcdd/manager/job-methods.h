/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The methods that start or change a job. */

#include "context.h"

ManagerMethod manager_method_start_job;
ManagerMethod manager_method_cancel_job;
ManagerMethod manager_method_stop_job;
ManagerMethod manager_method_rollback_job;
ManagerMethod manager_method_recover_job;
ManagerMethod manager_method_recover_all;
ManagerMethod manager_method_take_over;

/* These authorize the call, do what it asks for, and reply. `self` is as for manager_ask(). */
int manager_start_job(Manager *m, sd_bus_message *message, JobRequest *q, sd_bus_message_handler_t self,
                      sd_bus_error *error);
int manager_answer_recover_job(Manager *m, sd_bus_message *message, bool has_without, sd_bus_message_handler_t self,
                               sd_bus_error *error);
/* Returns as manager_ask(). With 0 the caller replies with the jobs that run now. */
int manager_recover_all(Manager *m, sd_bus_message *message, sd_bus_message_handler_t self, char ***ret_running,
                        sd_bus_error *error);
