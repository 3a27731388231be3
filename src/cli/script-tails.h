/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "journal-follow.h"

/* The last lines of each of a job's scripts. A rollback prints much after a failure, so they are repeated at the end.
 * They come from the journal, and not from the job's text, which everybody may read. */
typedef struct ScriptTail ScriptTail;

typedef struct ScriptTails {
        ScriptTail *newest;
        char **complaints; /* the job's warnings and errors */
} ScriptTails;

void script_tails_feed(ScriptTails *tails, const JournalLine *line);

/* Prints the lines of the scripts that the job has complained of. */
void script_tails_print(const ScriptTails *tails);

/* Leaves it empty, for further use. */
void script_tails_done(ScriptTails *tails);
