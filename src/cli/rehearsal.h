/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Rehearsals, as "dhetcd schedule" needs them. */

#include "protocol/job-view.h"

/* Rehearses the addition with the options of the command line, and returns an exit code. */
int rehearse_now(char **nodes);

/* Returns the newest rehearsal that had all of these nodes and has ended, or NULL. It points into *ret_jobs. */
const JobEntry *last_rehearsal(char *const *nodes, JobList *ret_jobs);

void print_rehearsal(const JobEntry *rehearsal, char *const *nodes);
json_t *rehearsal_to_json(const JobEntry *rehearsal);

/* Warns if a reboot would erase the journal of the addition that the operator is preparing. */
void warn_of_volatile_journal(void);

/* Warns if the installer directory of the request may be gone by the scheduled time. */
void warn_of_temporary_installer(void);
