/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An addition ends at its first problem. A rehearsal goes on wherever that is safe and tells more, so that the operator
 * learns of all problems at once. They are kept in the job's log. */

#include "engine/work.h"
#include "inspect/checks/check.h"

/* The parts of a rehearsal, in order. Each needs those before it. */
typedef enum Trial {
        TRIAL_PREFLIGHT,
        TRIAL_GENERATE,
        TRIAL_UNPACK,
        TRIAL_START,
        TRIAL_GATE,
        _TRIAL_END,
} Trial;

/* Logs the findings that would stop an addition as problems, and new ones of the others as warnings. */
int problems_add_findings(Work *w, const View *v, const Findings *findings, Moment moment, Error **reterr) _must_check_;

/* Logs a problem that prevents no trial. */
int problems_add(Work *w, const Error *why, Error **reterr) _must_check_;

/* Logs a problem that makes the preflight refuse an addition. */
int problems_add_refusal(Work *w, const Error *why, Trial prevents, Error **reterr) _must_check_;

/* Returns whether a logged problem rules out this part of the rehearsal. */
bool problems_prevent(const Work *w, Trial trial);

/* Returns whether any of the findings would stop an addition, and is new since the preflight. */
bool problems_would_grow(const Findings *findings, Moment moment);

/* Ends a trial that has returned `result` and *reterr. Fails with a summary of all problems unless the next trial can
 * begin; after the last one, if there is any problem. */
int problems_end_trial(Work *w, Trial trial, int result, Error **reterr) _must_check_;

/* Returns whether the preflight of an addition would refuse it. */
bool problems_refuse_addition(const Work *w);

/* Logs something that the rehearsal could not try. */
void problems_log_untried(Work *w, const char *what);
