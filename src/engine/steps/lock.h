/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* The step: locks the roster's hosts, checks that the members are still those that were examined, and takes the first
 * snapshot of each host. */
int lock_apply(Work *w, Error **reterr) _must_check_;

/* Only locks the hosts. If the request allows it, another job's lock is waited for, so many microseconds. */
int lock_hosts(Work *w, uint64_t timeout, Error **reterr) _must_check_;
