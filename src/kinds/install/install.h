/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The vendor's installer, also for a kind that runs it before and after other steps. */

#include "engine/left-to-do.h"

extern const Step step_install, step_install_again;

/* For Plan.describe_aftermath and Plan.missing_after_takeover. */
void install_describe_aftermath(Work *w, Aftermath *aftermath);
char *install_again_missing(Work *w);
