/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The folders in which jobs have set etcd's data aside: NAME.dhetcd-JOB.STEP, beside the data directory or, on a mount
 * point, in it. A folder does not count while its job has locked this host, or while config.yaml or an etcd uses it. */

#include "protocol/host-facts.h"

/* Sets the fact "set_aside", the oldest folder first. `with_displaced` adds each job's folder of displaced files. */
int set_aside_find(HostFacts *facts, bool with_displaced) _must_check_;

int set_aside_remove(const AsideFacts *folder, Error **reterr) _must_check_;
