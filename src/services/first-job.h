/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a job that repeats an interrupted one knows about that first job, and about its services. */

#include "site/state.h"

/* The notes of the first job. They are empty if its log cannot be read. */
typedef struct FirstJob {
        JobNotes job;
        InstallNotes install;
} FirstJob;

const FirstJob *first_job_load(const Work *w);

/* Changes a host's entry in the baseline, so that it includes the services that the first job could not start. Does
 * nothing unless the job is a repetition. */
void first_job_inherit_services(const Work *w, DeephavenFacts *host);

/* Returns whether somebody other than the first job's installer has stopped the host's configuration server. */
bool first_job_server_was_stopped(const FirstJob *first, const DeephavenFacts *host);
