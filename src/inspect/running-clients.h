/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Groups the processes of a node that need a restart, and makes the command that restarts them. */

#include "restart-need.h"

/* Only processes that are known to be Deephaven's are included. */
typedef struct RestartGroup {
        char **names;
        char *list; /* the names as one text */
        char *command;
        bool doubtful;            /* Some of them only may need the restart. */
        bool certain;             /* Before a renewal: at least one of them is known to lack the CA. */
        bool pending;             /* monit is already restarting all of them, and that will be enough. */
        uint64_t unknown_members; /* as in RestartNeed */
} RestartGroup;

void restart_group_done(RestartGroup *group);

/* These return whether they found any process. The first selects the processes whose most serious certain reason is
 * `reason`. The second selects those that are not known to have the CA to which a renewal is about to switch. */
int restart_group_find(const View *v, const DeephavenFacts *node, RestartReason reason, RestartGroup *ret) _must_check_;
bool restart_group_before_renewal(const View *v, const DeephavenFacts *node, RestartGroup *ret);

/* Describes the processes of a node that are known to lack a voter. Returns false if there are none. */
bool node_clients_behind(const View *v, const DeephavenFacts *node, Pool **pool, ClientsBehind *ret);

/* Returns the command that restarts these processes of a node. Caller frees. */
char *restart_command(const DeephavenFacts *node, char *const *names);
