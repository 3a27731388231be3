/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Tries the generator and the packager on a member, so that a script that cannot work is found before the installer
 * stops Deephaven, or when the job is scheduled. Nothing is changed. */

#include "engine/work.h"

/* Call this after the examination of a job that adds nodes. It fails if a script would certainly fail in the job, and
 * otherwise warns. With `may_be_replaced`, the installer may bring other scripts, so it only warns. */
int script_trial_pass(Work *w, bool may_be_replaced, Error **reterr) _must_check_;
