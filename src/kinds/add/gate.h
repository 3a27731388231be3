/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Runs the table of checks before the promotion of the present step's node, with the files that the hosts will have
 * after "finish". Fails if a finding that stops the job lasts. */
int gate_pass(Work *w, char **reterr) _must_check_;

/* The same for a job that changes members in place, with the files that the hosts have now. */
int gate_pass_maintained(Work *w, char **reterr) _must_check_;
