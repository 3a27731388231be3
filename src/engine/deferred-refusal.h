/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A plan reports all independent obstacles at once, so that the operator does not discover them one by one. A job
 * stops at the first, because further checks would only delay its refusal. */

#include "work.h"

/* Runs `examine`. Fails with every refusal that was deferred meanwhile, and with the error of `examine` itself. */
int work_collect_refusals(Work *w, int (*examine)(Work *w, Error **reterr), Error **reterr) _must_check_;

/* Takes the result `r` and the error of a check on which no later check depends. Within work_collect_refusals(), a
 * failure is moved out of *reterr, and the function returns 0. Otherwise it returns `r`. */
int work_defer_refusal(Work *w, int r, Error **reterr) _must_check_;

/* Returns whether a refusal has been deferred, which makes the job's outcome certain. */
bool work_is_refused(const Work *w);
