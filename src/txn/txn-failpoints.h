/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdio.h>

#include "step.h"

/* Prints the names of all failpoints of a plan, one a line. Only with -Dfailpoints=true. */
void txn_failpoints(const Step *const *steps, size_t n, FILE *out);
/* Prints, prefixed with "revert:", the failpoints reached when a transaction that succeeded is rolled back. */
void txn_revert_failpoints(FILE *out);
/* Prints, prefixed with "pair:", the failpoints of the per-node steps in a job with two nodes. */
void txn_pair_failpoints(const Step *const *steps, size_t n, FILE *out);
