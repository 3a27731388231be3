/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What is kept of the command line of release 0.1.0; none of it is in --help. See dhetcdd/v0/v0.h for the rest. */

#include <stdbool.h>

/* Returns today's name of a verb: "settle" is "recover". */
const char *v0_verb(const char *word);

/* Says what replaces an option that the verb took in 0.1.0, if anything does. */
void v0_print_replacement(const char *verb, const char *option);

/* Returns whether "add" of these nodes is to be one job for each, for --policy=keep. Where other options rule that out,
 * the request goes to dhetcdd as it is, which refuses it. */
bool v0_adds_one_by_one(char **nodes);

/* Runs each job with `start`. Stops at the first that does not succeed, and returns its exit code. */
int v0_add_one_by_one(char **nodes, int (*start)(const char *kind, char **nodes));
