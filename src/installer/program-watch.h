/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "site/program.h"

/* Like program_run(), but sends a notification if the program is silent for long or overruns the maintenance window. A
 * silent program is ended with -ETIME if waiting would only keep Deephaven down. */
int program_run_watched(Work *w, const Program *p, ProgramEnd *ret, Error **reterr) _must_check_;

/* Removes the notes that describe a running program from the job log. */
void program_watch_forget(Work *w);
