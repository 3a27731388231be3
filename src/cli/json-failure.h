/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* With --json=, a command that fails without an answer repeats its error messages as JSON, with their next commands. */

#include "basic/error.h"

/* From now on, a copy of the messages on stderr is kept. */
void json_failure_begin(void);
void json_failure_end(int exit_code);

/* Notes the commands of an error whose sentence the caller prints. `error` may be NULL. */
void json_failure_advise(const Error *error);

/* These print a line to stderr, and take the arguments of error_new(). An error gets the prefix "dhetcd: ". If it is
 * too long for the terminal, each cause and each hint gets a line of its own. */
#define say_error(...) say_taken_error(error_new(__VA_ARGS__))
#define say_note(...) say_taken_note(error_new(__VA_ARGS__))
void say_taken_error(Error *error);
void say_taken_note(Error *note);

/* Prints the prefix and CAUSE(why, error) as an error, and returns EXIT_FAILED. */
int print_failure(const char *prefix, const Error *why, int error);

/* Prints each cause with the label, any restricted output, and then each hint. */
void print_explanation(const char *label, const Error *error);
