/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Why a vendor's script has failed. What a script prints may be secret, and everybody may read a job's texts: of its
 * output, only the path that it could not write goes into a message. The last lines are restricted
 * evidence. */

#include "basic/config.h"
#include "host/method.h"

/* As in systemd.exec(5). */
#define SCRIPT_EXIT_CHDIR 200
#define SCRIPT_EXIT_NAMESPACE 226

/* Sets *reterr, and returns -EREMOTEIO. `result` and `status` are those of the script's unit. */
int script_explain_failure(const Call *c, const Config *config, const char *script, char *const *lines,
                           const char *result, int status, Error **reterr);

/* A failure with an unknown cause may have a hint about the sandbox. This returns a shallow copy without that hint, for
 * a caller that has found the cause elsewhere. */
Error script_failure_without_guess(const Error *failure);

/* Returns the last lines of the file that dialog_keep_tail() has kept, or NULL. Caller frees. */
char **script_read_last_lines(int fd);
