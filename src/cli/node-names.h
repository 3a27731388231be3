/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Replaces the nodes on the command line by their addresses, before any verb sees them. */

#include <stdbool.h>

/* argv[0] is the verb. Prints what each name stands for, and returns an exit code. A name that is refused is kept
 * as args.bad_name, so that a wrong use of the verb is reported first. */
int resolve_node_arguments(char **argv);

/* For a name that was not typed, so that a failure to resolve it is no error. */
bool node_name_has_address(const char *name, const char *address);
