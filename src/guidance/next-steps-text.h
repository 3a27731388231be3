/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The numbered lists of steps at the end of a job's summary. */

#include <stdio.h>

#include "field.h"
#include "protocol/finding.h"
#include "protocol/job-view.h"
#include "tasks.h"

#define NEXT_STEPS_HEADING "Next steps"
#define GIVE_UP_HEADING "To give up the addition instead"

/* Prints nothing if the job has no steps. `width` is that of a FieldLayout. */
void next_steps_print(FILE *f, const JobView *job, size_t width);

/* Returns the causes and the account as lines of the form "LABEL: TEXT", and then the next steps. */
char *job_view_account_text(const JobView *view);

/* Prints what the doctor has observed. */
void finding_print_evidence(const FieldLayout *layout, const FindingRecord *f);

/* Prints the steps of a finding, or else its command and the host on which to run it. */
void finding_print_fix(const FieldLayout *layout, const FindingRecord *f);

bool job_has_next_steps(const JobView *job);

/* Returns a step as one line, with its host and its command. Caller frees. */
char *task_to_string(const Hint *task);

/* Returns the steps that come before the last installer run as advice for a refusal, or NULL. Their commands are joined
 * into one hint, because hints are read as alternatives. `lead` precedes the text of the first step. */
Advice *advise_steps(const char *lead, const Tasks *tasks) _must_check_;
