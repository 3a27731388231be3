/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The operator's terminal during a setup. */

#include <stdbool.h>

#include "basic/cleanup.h"

bool terminal_exists(void);

/* From now on, a signal that ends the program first prints this text, which has to stay valid. */
void terminal_on_interrupt(const char *text);

/* Asks without an echo. Unlike getpass(), it lets Ctrl-C end the program, and asks again after Ctrl-Z. The answer
 * ends with a newline; the caller passes it to free_secret(). Returns -ENOKEY for an empty answer. */
int terminal_ask_secret(const char *question, unsigned seconds, char **ret) _must_check_;
