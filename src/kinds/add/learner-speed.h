/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Warns if the learner's own metrics show that it syncs much more slowly than the members. Fails only if the job is
 * canceled. */
int learner_warn_if_slow(Work *w) _must_check_;
