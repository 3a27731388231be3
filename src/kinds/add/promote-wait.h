/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* etcd adds no member until every voter has been connected for 5 s, and counts from the connection, not from the
 * promotion. If the promotion of the present step's node makes the number of voters even, and another node follows,
 * this waits those seconds while the node is a learner. The time is an estimate: "add-learner" still retries. */
int promote_wait(Work *w, Error **reterr) _must_check_;
