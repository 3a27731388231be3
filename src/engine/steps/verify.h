/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "inspect/checks/check.h"

/* Runs the table of checks after the point of no return. Fails, to be tried again, where the job cannot be completed
 * yet.
 * A finding that the job has caused and that lasts is recorded, and 0 is returned: the job unlocks its hosts. */
int verify_outcome(Work *w, Moment moment, char **reterr) _must_check_;

/* Returns a sentence on what was recorded so, which makes the job a failed one; NULL if nothing was. Caller frees. */
char *verify_failure(const Work *w);
