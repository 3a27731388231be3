/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/job-view.h"

/* For an addition that was refused or rolled back, adds the line with the command that asks for it again. */
int account_add_retry(JobView *view) _must_check_;
