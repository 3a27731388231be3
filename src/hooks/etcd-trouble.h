/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Finds out whether etcd serves at the end of a job that has no step which verifies that. Gives starting members a
 * bounded time, and notes what is wrong then. */
void etcd_note_trouble(Work *w);
