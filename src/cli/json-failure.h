/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* With --json=, a command that fails without an answer repeats its error messages as JSON, with their next commands. */

/* From now on, a copy of the messages on stderr is kept. */
void json_failure_begin(void);
void json_failure_end(int exit_code);
