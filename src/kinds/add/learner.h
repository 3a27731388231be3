/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Whether the learner is alive and in sync now: it applies an entry that the leader writes for this, with all before
 * it. etcd itself promotes a learner that is dead or 10 % behind. 1 in sync;
 * 0 not yet (*reterr says why); negative: it cannot become so, or canceled. */
int learner_in_sync(Work *w, Error **reterr) _must_check_;

/* Like learner_in_sync(), but 0 also if the unit has been restarted since the job last asked the host. */
int learner_is_steady(Work *w, Error **reterr) _must_check_;
