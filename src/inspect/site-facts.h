/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Gathers the input of next_steps_find(), for summaries, refusals and the doctor. The results lie in the pool. */

#include "cnf-match.h"
#include "disk/installer-run.h"

/* The doctor answers these questions from its view, whereas a job asks the hosts. */
typedef struct SiteQueries {
        int (*match_cnf)(const SiteFacts *site, const ClusterCnf *cnf, void *userdata, CnfDifference *ret);
        bool (*member_is_down)(const char *address, void *userdata);
        void *userdata;
        const MembershipRecord *removed; /* as in View */
} SiteQueries;

/* The caller sets `members`, and `dir` and `dir_host` if it knows them. `run` is the unfinished installer run or NULL,
 * and the result borrows from it. */
void site_gather(SiteFacts *site, const InstallerRun *run, const SiteQueries *queries, Pool **pool);

/* Fills in only the facts from the history. */
void site_read_history(SiteFacts *site, const InstallerRun *run, Pool **pool);

/* Calls site_gather() for the doctor. `dir` and `run` may be NULL. */
void site_gather_from_view(View *v, const char *dir, const InstallerRun *run, SiteFacts *ret);

/* Returns the address of the node in removed->left that the URL names, or NULL. */
const char *find_removed_node(const MembershipRecord *removed, const char *url);
