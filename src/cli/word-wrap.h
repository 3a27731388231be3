/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A terminal breaks a long line in the middle of a word. A newline would break a command that somebody pastes, so
 * spaces fill the row instead, and the line stays one line. */

#include <stddef.h>

/* Returns the text with those spaces, for a terminal of this width. Quoted words get none between them. Caller
 * frees. */
char *text_keep_words(const char *text, size_t width);

/* Does that to all of standard output and standard error from now on, while they go to a terminal. */
void word_wrap_begin(void);
