/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/gather.h"
#include "engine/judge.h"

/* Runs the table of checks while the job can still go back. Fails if a finding that stops the job lasts. */
int gate_pass(Work *w, Moment moment, SurveyFlags survey, Error **reterr) _must_check_;
