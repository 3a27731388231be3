/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/error.h"

/* Tells this host's etcd again and again to start an election. Both IDs are hexadecimal. It runs until the process is
 * stopped, or returns a negative errno if it cannot read its files or etcd refuses it. */
int election_call(const char *cluster_id, const char *member_id, Error **reterr) _must_check_;
