/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What etcd's alarms mean, and how to clear them: a cluster with an alarm refuses writes, but it is not lost. */

#include "basic/error.h"

/* The address of a member, or NULL; borrowed. */
typedef const char *(*AlarmAddress)(uint64_t member_id, const void *userdata);

/* A sentence for each alarm: which, on which member, and the commands that clear it. `alarms` is etcd_alarms()' text,
 * `revision` the newest of the data. Caller frees; NULL on OOM. */
Error *alarms_explain(const char *alarms, int64_t revision, AlarmAddress address, const void *userdata);
