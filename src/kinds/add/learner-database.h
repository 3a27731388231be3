/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Compares the users, roles and leases of a learner that has caught up with those of a voter. Writes `key`, which the
 * caller deletes. Returns -EUCLEAN with the difference. */
int learner_compare_database(Work *w, const char *key, Error **reterr) _must_check_;
