/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether etcd's user can reach its data. */

#include "protocol/host-facts.h"

/* Describes the directories that block the way to `data_dir` or `wal_dir` on a host, or returns NULL. `like` are the
 * facts of a host with the unit that will run there: the host's own, or else a member's. *ret_certain is false if that
 * unit might open the directories before it starts etcd. Caller frees. */
Error *data_access_obstacle(const char *address, const HostFacts *facts, const HostFacts *like, const char *data_dir,
                            const char *wal_dir, bool *ret_certain);
