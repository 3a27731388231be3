/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "context.h"

ManagerMethod manager_method_schedule;
ManagerMethod manager_method_unschedule;
ManagerMethod manager_method_add_scheduled;
ManagerMethod manager_method_list_schedules;
