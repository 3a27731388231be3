/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What stands in the way of removing dhetcd or its keys, and what a removal leaves. */

#include "basic/error.h"

/* Fails while this host has a job, a schedule or an order for which the hosts need their keys. */
int removal_check_idle(Error **reterr) _must_check_;

/* The lists are for prepare-removal. Each is printed with one item a line, and the result is an exit code. */

/* The other hosts that have missed a job, and that this member still has to update. Or "self", if a rescue or
 * restore has left this host out and its etcd has not been stopped yet. */
int removal_list_awaited(void);

/* The copies of etcd's data that stay outside of dhetcd's own folder. */
int removal_list_copies(void);
