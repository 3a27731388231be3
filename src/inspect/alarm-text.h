/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What etcd's alarms mean, and how to clear them: a cluster with an alarm refuses writes, but it is not lost. */

#include "etcd/etcd-client.h"

/* The address of a member, or NULL; borrowed. */
typedef const char *(*AlarmAddress)(uint64_t member_id, const void *userdata);

/* Returns a sentence for each alarm, with its member and the commands that clear it. `revision` is the newest revision
 * of the data. The caller frees the result, which is NULL if there is no alarm. */
Error *alarms_explain(const EtcdAlarms *alarms, int64_t revision, AlarmAddress address, const void *userdata);
