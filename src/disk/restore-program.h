/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "basic/error.h"

/* Finds the etcdutl or etcdctl that restores a backup for this host's etcd, and returns its path, which the caller
 * frees. `directories` ends with NULL; NULL stands for /usr/bin and /usr/local/bin. Returns -ENOENT if none fits. */
int restore_program_find(const char *const *directories, char **ret, Error **reterr) _must_check_;

/* Returns whether the program can raise the revision, as those of etcd 3.4.27 and 3.5.10 and later can. */
bool restore_program_bumps(const char *program);

typedef struct RestoreCommand {
        const char *program;
        const char *snapshot;        /* backup_check() has verified it, so the program does not hash it again */
        const char *name, *peer_url; /* of this member */
        const char *cluster;         /* as initial-cluster */
        const char *token;           /* the IDs of cluster and members are hashed from it and their peer URLs */
        int64_t bump;                /* is added to the revision, and all before it counts as compacted; 0: nothing */
} RestoreCommand;

/* Returns the command line without its --data-dir. etcdctl needs ETCDCTL_API=3 in its environment. */
char **restore_program_command(const RestoreCommand *c);
