/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Runs a script as if somebody sat at the keyboard. Its standard input is a terminal, since a shell shows its prompts
 * only there. Its output is copied to ours, and its questions get the answers of Answer=, or the end of the input. */

#include "deephaven/secrets.h"
#include "deephaven/vendor-scripts.h"

#define DIALOG_TAIL_SIZE 65536

/* For a unit whose standard output is a file. Redirects that output to standard error, which is the journal. The file
 * keeps the last DIALOG_TAIL_SIZE bytes of the script's masked output, and of this process's messages on stderr. */
void dialog_keep_tail(void);

/* Returns the script's exit status, or a negative errno if it was not started. A signal that ends the script also ends
 * this process. If `secrets` is NULL, the output is copied without masking. */
int dialog_run(char *const *argv, char *const *answers, Secrets *secrets);
