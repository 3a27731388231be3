/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "command-line.h"

/* Replaces abbreviated IDs of jobs, in the arguments and in --from-snapshot=, with whole ones. A word that begins no ID
 * stays as it is, for the verb to refuse. argv[0] is the verb. Prints a failure, and returns an exit code. */
int expand_job_arguments(const Verb *verb, char **argv);
