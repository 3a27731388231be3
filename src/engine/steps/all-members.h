/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* For jobs that work on every member and leave the member list as it is. */

#include "engine/work.h"
#include "inspect/view.h"

/* Makes the roster from the view's member list. Refuses a cluster with a learner, or with a member that has never
 * started. */
int all_members_plan(Work *w, const HostFacts *own, const View *v, char **reterr) _must_check_;

/* Asks the hosts of the roster for their facts, and sets the vendor's cluster ID. Fails if one does not answer. */
int all_members_describe(Work *w, View *v, char **reterr) _must_check_;

/* Completes the view, and judges it: its findings become the job's baseline. */
int all_members_judge(Work *w, View *v, char **reterr) _must_check_;

/* Sets the text with which the job ends if it succeeds. */
int note_summary(Work *w, char **reterr, const char *format, ...) _printf_(3, 4) _must_check_;

extern const Step step_lock_members, step_verify_members;
