/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A Java client reads its endpoints once, so a running process knows only the members of the time when it began. */

#include "view.h"

/* What a process knows of one member. */
typedef enum Knowledge { KNOWS_NOT, MAY_KNOW, KNOWS } Knowledge;

/* Sets when each member has joined, by this host's history. Returns whether a job has added any of them. */
bool inspect_member_ages(View *v);

/* Returns the most that a process knows of any voter that stays in the cluster. */
Knowledge process_knows_remaining(const View *v, const DeephavenFacts *node, const DeephavenProcess *process);

/* Describes the processes of a node that are known to lack a voter. Returns 0 if there are none, else 1. */
int node_clients_behind(const View *v, const DeephavenFacts *node, Pool **pool, ClientsBehind *ret) _must_check_;

/* "dh_monit restart all" would also restart etcd or sshd under monit, and start a service that a person has stopped. */
bool restart_of_all_is_safe(const DeephavenFacts *node);

/* Returns the command that restarts these processes of a node. Caller frees; NULL on OOM. */
char *restart_command(const DeephavenFacts *node, char *const *names);
