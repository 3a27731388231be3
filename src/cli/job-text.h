/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What "dhetcd show" and "dhetcd report" say of a job in the same words. */

#include "protocol/job-view.h"
#include "txn/file-change.h"

#define JOB_COMMANDS_NEED_ROOT "run those below in a root shell (sudo -i)"
#define JOB_RESULT_LABEL "Result"

/* Calls `on_field` for each known field of a job: "Requested by", "alice". `command` is as in field_print(). The brief
 * form leaves out the request's details and the members. */
typedef void (*JobField)(void *userdata, const char *name, const char *value, const char *command);
void job_fields(const JobView *job, bool brief, JobField on_field, void *userdata);

/* Returns the end of the heading for a host's changed files, which is empty unless they were rolled back. */
const char *job_changes_remark(const JobView *job);

/* What became of the files that an entry of GetChanges names: "new", "changed (content)". Caller frees. */
char *job_change(const FileChange *change);

/* "dh1 (10.0.0.1)"; the address alone where its name is not known. Caller frees. */
char *job_host(const JobView *job, const char *address);

void job_rollbacks(const JobView *job, JobField on_field, void *userdata);

/* The cause, the evidence, and the state of the cluster. The brief form follows the job's headline. */
void job_result(const JobView *job, bool brief, JobField on_field, void *userdata);
