/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Starts the services that ran before the job and that the installer has left stopped, in Deephaven's order.
 *
 * monit does not tell who has stopped a service. Each service is therefore recorded in the job log before it is
 * started, or as soon as it is seen running, and no worker of this job starts a recorded service. */

#include "watch.h"

/* Call this only if processes_may_start() allows it. `has_waited` says that the caller has already waited for monit. If
 * a service is left stopped on purpose, *ret_why is set to a clause that follows "because", and the caller frees it. */
int services_start(ServiceWatch *s, bool has_waited, char **ret_why) _must_check_;
