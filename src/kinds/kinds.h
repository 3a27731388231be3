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

/* Returns the job type that the verb of `kind` requests if --installer-dir= is given. That may be `kind` itself. */
const JobKind *job_kind_with_installer(const JobKind *kind);

/* Returns whether an outcome in the history, or on a host other than the job's own, only means that the nodes were
 * added. The last installer run comes after the hosts are unlocked, and can still fail the job. */
bool job_outcome_precedes_installer(const char *kind, const char *outcome);

/* How such an outcome is shown to people. */
#define OUTCOME_ADDED "added"
