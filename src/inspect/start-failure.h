/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Why a member's etcd does not start, and what mends it. The caller frees the texts. */

#include "protocol/host-facts.h"

/* Returns etcd's own words from the journal of an examined host; NULL if etcd runs, or has not failed. */
char *start_failure_of(const HostFacts *facts);
bool host_data_is_damaged(const HostFacts *facts);
/* Returns whether the host has a member's data, and that is not known to be damaged. `facts` may be NULL. */
bool host_has_usable_data(const HostFacts *facts);

/* Returns the command that mends such a failure on the host, or NULL if none is known. */
char *start_failure_command(const char *failure, const HostFacts *facts);
