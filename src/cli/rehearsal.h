/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Rehearsals, as "dhetcd schedule" needs them. */

#include "basic/json-util.h"

/* Rehearses the addition with the options of the command line, and returns an exit code. */
int rehearse_now(char **nodes);

/* Returns the newest rehearsal on this host that had all of these nodes and has ended: { "job", "state", "ended_usec"
 * }. NULL if there is none. */
json_t *last_rehearsal(char *const *nodes);

void print_rehearsal(const json_t *rehearsal, char *const *nodes);
