/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/job-view.h"

/* Finds the next steps of a job whose worker has stored none: one that was refused, missed or is stuck, or one of an
 * earlier release. A job that is still running gets none. `problem` may be NULL. */
void account_add_steps(JobView *view, const Error *problem);
