/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/job-view.h"

/* Adds the lines about servers that cannot reach a member, or were not checked. They qualify the fault tolerance, so
 * they belong directly below it. */
void account_add_client_servers(JobView *view);

/* Adds the line about fault tolerance, and what the checks after the installer have found on the hosts of the job. */
void account_add_tolerance(JobView *view);
