/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The later jobs that stand in the way of a rollback, by this host's history. */

#include "engine/work.h"

/* Fails if the history shows that the job cannot be rolled back. The text names the job in the way, and a command. */
int later_job_refuse(const Work *w, Error **reterr) _must_check_;

/* Always fails: the member list differs from the job's, as `why` says. */
int later_job_explain(const Work *w, const Error *why, const EtcdMembers *members, Error **reterr) _must_check_;

/* Returns " (job ID, KIND, ran since)" for the last job that is still in effect, or "". */
#define LATER_JOB_SIZE 192U
const char *later_job_remark(const Work *w, char ret[static LATER_JOB_SIZE]);
