/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A removal, also for the kinds that are made of its steps. */

#include "engine/steps/skeleton.h"

extern const Examination remove_examination;
extern const Verification remove_verification;
extern const Step step_remove_member, step_remove_stop;

/* Checks that enough healthy members remain for a quorum after the removal. */
int remove_check_quorum(Work *w, Error **reterr) _must_check_;
