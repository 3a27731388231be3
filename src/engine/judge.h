/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* How a job acts on the table of checks. */

#include "inspect/checks/check.h"
#include "work.h"

/* Fills in what the checks need to know of the job. The view borrows from `w`. */
void view_set_job(View *v, const Work *w);

/* Fails with the messages of all findings that stop a job at that moment. */
int judge_refusals(Work *w, const View *v, Moment moment, Error **reterr) _must_check_;

/* The same with the findings alone that stop a job whatever the baseline has. */
int judge_obstacles(Work *w, const View *v, Moment moment, Error **reterr) _must_check_;

/* As judge_refusals(), for a view that is complete. If nothing is refused, logs the warnings that the baseline does not
 * have. Before a job's first change that is all of them, and the findings become the roster's baseline. */
int judge(Work *w, const View *v, Moment moment, Error **reterr) _must_check_;

/* Returns whether all findings that stop the job are of that check. */
bool judge_refuses_only_for(const Work *w, const View *v, Moment moment, const char *id);

/* Returns whether further checks make sense in spite of the findings that refuse the job; see finding_is_isolated(). */
bool judge_refusals_are_isolated(const Work *w, const View *v, Moment moment);
