/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* With --json=, a command that fails without an answer repeats its error messages as JSON, with their next commands. */

#include "basic/error.h"

/* From now on, a copy of the messages on stderr is kept. */
void json_failure_begin(void);
void json_failure_end(int exit_code);

/* Notes the commands of an error whose sentence the caller prints. `error` may be NULL. */
void json_failure_advise(const Error *error);

/* These print to stderr, and note the commands. say_error() takes a format of error_new(). print_failure() prints
 * "dhetcd: ", the prefix and CAUSE(why, error), and returns EXIT_FAILED. Both explain a failure
 * that is too long for a line of the terminal. */
#define say_error(...) say_taken_error(error_new(__VA_ARGS__))
void say_taken_error(Error *error);
int print_failure(const char *prefix, const Error *why, int error);

/* Prints each cause with the label, and then each command. */
void print_explanation(const char *label, const Error *error);
