/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The texts of notifications that a reader may see without any other field. The caller frees them. */

#include "protocol/job-view.h"

/* Returns the mail about a failed unit, whose first line becomes the subject. `status` is the unit's status, and may be
 * empty. `logged` is the unit's error with its hints, or NULL. */
char *unit_failure_notification(const char *unit, const char *status, const char *logged);

/* Returns the text that a webhook gets for a job. */
char *job_notification(const char *host, const JobView *job);
