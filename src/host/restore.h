/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "method.h"
#include "stage.h"

/* ---- methods/restore.c ---- */

/* Puts the data back that the job has swapped; etcd is stopped for that. Returns 1 if anything was changed. */
int restore_undo(const Call *c, Error **reterr) _must_check_;

/* ---- restore-clients.c ---- */

/* Gives the request's passwords to the client folders of that name and user, and to the package. Updates each file
 * cluster_id that has the former ID. */
int restore_clients(const ConfigureRequest *request, const Stage *s, Error **reterr) _must_check_;
