/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An error as a person reads it: its causes, and apart from them its advice. The error's data decides where the
 * sentence is divided. A clause is advice if it has a command of `next`, and a cause begins at each of `joined`. */

#include "basic/problem.h"

typedef struct Explanation {
        char **causes;     /* one for each finding; at least one */
        NextCommands next; /* each command once; its text is the whole clause, which contains the command */
} Explanation;

/* The result points into the pool and into the error. */
int error_explain(const Error *error, Pool **pool, Explanation *ret) _must_check_;

/* Returns one line with the first cause, and the number of the others. Returns the whole sentence on OOM. */
const char *error_cause(const Error *error, Pool **pool);
