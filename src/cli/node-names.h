/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Replaces the nodes on the command line by their addresses, before any verb sees them. */

/* argv[0] is the verb. Prints what each name stands for, or why it is refused, and returns an exit code. */
int resolve_node_arguments(char **argv);
