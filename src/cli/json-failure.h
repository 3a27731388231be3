/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* With --json=, a command that fails without an answer repeats its error messages as JSON, with their next commands. */

#include "basic/error.h"

/* From now on, a copy of the messages on stderr is kept. */
void json_failure_begin(void);
void json_failure_end(int exit_code);

/* Notes the commands of an error whose sentence the caller prints. `error` may be NULL. */
void json_failure_advise(const Error *error);

/* These print to stderr, and note the commands. say_error() takes a format of error_new(), and print_cause() prints
 * error_text() without control characters. */
#define say_error(...) say_taken_error(error_new(__VA_ARGS__))
void say_taken_error(Error *error);
void print_cause(const Error *why, int error);
