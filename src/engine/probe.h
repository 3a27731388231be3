/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Probes the cluster, and what a job would do, without changing anything on any host. */

#include "basic/json-util.h"
#include "plan.h"
#include "work.h"

/* Returns the answer to a ProbeRequest (protocol/probe.h). `dir` is an empty directory that nobody else
 * uses. */
json_t *probe_run(const char *request, PlanLookup lookup, const char *dir, int cancel_fd);
