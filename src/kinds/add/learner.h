/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Whether the learner is alive and in sync now: it applies an entry that the leader writes for this, with all before
 * it. etcd itself promotes a learner that is dead or 10 % behind. 1 in sync;
 * 0 not yet (*reterr says why); negative: it cannot become so, or canceled. */
int learner_in_sync(Work *w, Error **reterr) _must_check_;

/* Like learner_in_sync(), but 0 also if the unit has been restarted since the job last asked the host. */
int learner_is_steady(Work *w, Error **reterr) _must_check_;

/* Compares a learner that has caught up with the leader. Returns -EUCLEAN if their keys, users, roles or leases
 * differ. */
int learner_check_data(Work *w, Error **reterr) _must_check_;

/* Compares the users, roles and leases of a learner that has caught up with those of a voter. Writes `key`, which the
 * caller deletes. Returns -EUCLEAN with the difference. */
int learner_compare_database(Work *w, const char *key, Error **reterr) _must_check_;

/* Warns if the learner's own metrics show that it syncs much more slowly than the members. Fails only if the job is
 * canceled. */
int learner_warn_if_slow(Work *w) _must_check_;
