/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A view for tests, described in JSON with single quotes: a healthy cluster, in which things are then made wrong. */

#include "inspect/checks/check.h"

#define NOW INT64_C(1750000000000000)
#define LIST "etcd-1=https://10.0.0.1:2380,etcd-2=https://10.0.0.2:2380"

/* Two members, 10.0.0.1 and 10.0.0.2, each with two client folders. */
json_t *fixture_healthy(void);
/* Adds 10.0.0.3 as a new node before its start, or as the job's running learner. */
void fixture_add_node(json_t *description, bool started);
/* Sets a value by a path such as "members.1.name"; the index behind the last one appends. */
void fixture_set(json_t *description, const char *path, const char *value);
json_t *fixture_parse(const char *text);

/* Makes the view, which borrows from the description. */
void fixture_view(json_t *description, View *ret);
