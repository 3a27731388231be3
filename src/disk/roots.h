/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What jobs change on a host, and snapshots hold. */

#include "basic/error.h"
#include "basic/json-util.h"

/* The etcd configuration directory, the vendor's sysconfig directory for etcd, and the files of the dh-etcd unit, as
 * absolute paths without links; where one of the first two is not there yet, what it will be made in. Beside them,
 * where root has put them elsewhere, the directory of config.yaml and the files of the CAs that it trusts, and
 * files that clients share. -EPERM where somebody who is not root has made a link that leads out of them. Caller
 * frees. */
int host_roots(char ***ret, Error **reterr) _must_check_;

/* Of these the files of the dh-etcd unit, which systemd and the vendor's script change in place. */
extern char *const host_unit_files[];

/* The reasons why a job could not change this host. */
typedef struct Obstacles {
        char **texts;
        Error *first; /* the one that a job reports, with its parts */
} Obstacles;

void obstacles_done(Obstacles *list);
void host_add_obstacles(Obstacles *list);

/* Takes the arguments of error_new(). */
#define obstacle_add(list, ...) obstacle_take(list, error_new(__VA_ARGS__))
void obstacle_take(Obstacles *list, Error *obstacle);
