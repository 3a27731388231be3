/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Probes the cluster, and what a job would do, without changing anything on any host. */

#include "basic/json-util.h"
#include "plan.h"
#include "work.h"

/* `request` is {"nodes": […], "options": {…}}; without nodes only the cluster is probed. `dir` is an empty directory
 * that nobody else uses. The answer is always an object:
 *
 *   {"cluster": {"members": […], …}}                             what was asked without nodes, or
 *   {"findings": […], "cluster": …}                              for {"doctor": true}, see dhetcd-doctor(1), or
 *   {"error": "…"}                                               where not even the member list could be had
 *   {"cluster": …, "refused": bool, "cause": "…", "nodes": […], "hazards": […], "steps": […], …} */
json_t *probe_run(const char *request, PlanLookup lookup, const char *dir, int cancel_fd);
