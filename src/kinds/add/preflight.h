/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The examination before an addition. */

#include "engine/steps/examine.h"

extern const Examination add_examination;

int preflight_check_members(Work *w, Examined *x, Error **reterr) _must_check_;
int preflight_check_hosts(Work *w, Examined *x, Error **reterr) _must_check_;
void preflight_foresee(Work *w, StepForecast *f);

/* Fails with -EUCLEAN if a member certainly cannot start again. Call this after the findings have been judged, because
 * a host with an earlier release lacks the method. */
int preflight_try_members(Work *w, Error **reterr) _must_check_;

/* Repeats the view's survey if a listener on a new node was not there in time. */
int preflight_survey_again(Work *w, SurveyFlags flags, View *v) _must_check_;

/* ---- preflight-wait.c ---- */

/* If the view's list has a learner, waits for a job that has locked a voter and may own it, and lists the members
 * anew. */
int preflight_wait_for_learner(Work *w, const HostFacts *own, View *v, Error **reterr) _must_check_;

/* ---- preflight-roster.c ---- */

/* Makes the roster of an addition or a replacement. The job is needless if all of its nodes vote already. */
int preflight_choose_hosts(Work *w, Examined *x, Error **reterr) _must_check_;

/* Adds the members and the job's nodes, by the numbers in their names: the nodes take the lowest that are free. */
int preflight_plan_hosts(Work *w, const EtcdMembers *members, Error **reterr) _must_check_;
