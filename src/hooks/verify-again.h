/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"

/* Repeats the checks of a successful job whose installer has run since, and may have changed any file. The result is
 * added to JobNotes.tolerance, and does not change the job's state. */
void verify_after_installer(Work *w);
