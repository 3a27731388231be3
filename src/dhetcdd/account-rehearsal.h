/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/job-view.h"

/* Adds to the summary of a rehearsal what it has tested, and what to expect of the addition. */
void account_add_rehearsal(JobView *view);

/* Adds the plan to the summary of a rescue that was only a preview. */
void account_add_preview(JobView *view);
