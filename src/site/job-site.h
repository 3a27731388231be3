/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the facts about the cluster and the installation for the summary of a job, or for a refusal. */

#include "disk/installer-run.h"
#include "engine/work.h"
#include "inspect/view.h"

typedef struct JobSite {
        Pool *pool;
        InstallerRun run;
        SiteFacts facts;
        bool relevant; /* the job has affected the installation, or has found it unfinished */
} JobSite;

void job_site_done(JobSite *site);

/* For a refusal. `dir` may be NULL. The result borrows `members` and `dir`. */
void job_site_gather_with(Work *w, char *const *members, const char *dir, JobSite *ret);

/* If a replacement is refused because its new node lacks Deephaven or etcd, adds the steps that install them. */
void job_site_advise_replacement(Work *w, const View *v, Error **refusal);

/* For the summary. The arguments are those of TxnOps.ending. */
void job_site_gather(Work *w, TxnState state, bool complete, JobSite *ret);
