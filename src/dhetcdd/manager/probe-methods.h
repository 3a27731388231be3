/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The methods that a probe answers. manager_method_probe() handles Probe and Examine. */

#include "context.h"

ManagerMethod manager_method_probe;
ManagerMethod manager_method_resolve;
ManagerMethod manager_method_plan;
