/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The table of checks at the end of a job. A finding that the job has caused and that lasts makes the job a failed one,
 * which still unlocks its hosts. */

#include "engine/gather.h"
#include "engine/judge.h"

/* A kind's share. Its functions may be NULL; if one fails, the step is tried again. */
typedef struct Verification {
        Moment moment;
        SurveyFlags survey;
        int (*before)(Work *w, Error **reterr); /* waits for the cluster that the job has made */
        int (*after)(Work *w, Error **reterr);
} Verification;

/* The step. Fails, to be tried again, where the job cannot be completed yet. */
int verify_apply(Work *w, Error **reterr) _must_check_;

/* The same once a finished job is undone on its hosts. Nothing that it finds holds up the rollback. */
int verify_rollback(Work *w, Error **reterr) _must_check_;

/* Runs the checks until they pass or their time is up. *ret_found is NULL, or describes the findings that remain. */
int verify_find_lasting(Work *w, const Verification *how, Error **ret_found, Error **reterr) _must_check_;

/* Returns a sentence on the findings that have lasted, or on what the job has given up; else NULL. Caller frees. */
Error *verify_failure(const Work *w);
