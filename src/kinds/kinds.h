/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The traits of all kinds of job. A program that runs no job links them without the engine. */

#include "kinds/kind-list.h"
#include "protocol/job-kind.h"

extern const JobKind *const job_kinds[JOB_KINDS_COUNT + 1]; /* ends with NULL */

#define FOREACH_JOB_KIND(kind)                                                                                         \
        for (const JobKind *kind, *const *kind##_at = job_kinds; (kind = *kind##_at); kind##_at++)

/* Returns NULL for an unknown name, and for NULL. */
const JobKind *job_kind_from_string(const char *name);
