/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the facts about the cluster and the installation at the end of a job, for next_steps_find(). */

#include "disk/installer-run.h"
#include "protocol/next-steps.h"
#include "work.h"

typedef struct JobSite {
        Pool *pool;
        InstallerRun run;
        SiteFacts facts;
        bool relevant; /* the job has affected the installation, or has found it unfinished */
} JobSite;

void job_site_done(JobSite *site);

/* The arguments are those of TxnOps.ending. */
int job_site_gather(Work *w, TxnState state, bool complete, JobSite *ret) _must_check_;
