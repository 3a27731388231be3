/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The parts of a message that advise a command or quote another program. Each is an argument of fail() or error_new(),
 * which keeps the command or the lines as data; see error.h.
 *
 *      advise("see", "dhetcd list")                    see: dhetcd list
 *      advise(NULL, "dhetcd list")                     dhetcd list
 *      advise_on("10.0.0.2", "Run", "dhetcd rescue")   Run on 10.0.0.2: dhetcd rescue; as advise() if the host is NULL
 *      quote(host, "etcd", line)                       "the line"
 *      quote_lines(host, "etcd", lines, shown)         "the shown line", the last one for NULL; all are the evidence */

#include "error.h"

#define advise(purpose, ...) advise_on(/* host= */ NULL, purpose, __VA_ARGS__)
Phrase *advise_on(const char *host, const char *purpose, const char *command, ...) _printf_(3, 4) _must_check_;
Phrase *quote(const char *host, const char *source, const char *line) _must_check_;
Phrase *quote_lines(const char *host, const char *source, char *const *lines, const char *shown) _must_check_;

/* Returns words without data, for a place in a message that may also take another phrase. */
#define plain_phrase(words) as_phrase(error_copy(PLAIN(words)))

/* Takes ownership of an error, so that it is freed by the message in which it stands. */
static inline Phrase *as_phrase(Error *error) {
        return (Phrase *) error;
}

/* Formats a purpose that has arguments. The result is valid until the block ends. */
#define PURPOSE(...) purpose_format((char[PURPOSE_SIZE]){ 0 }, __VA_ARGS__)
const char *purpose_format(char ret[static PURPOSE_SIZE], const char *fmt, ...) _printf_(2, 3);

/* Quotes a path as one word of a command; "PATH" if it is too long. The result is valid until the block ends. */
#define SHELL_QUOTED(path) shell_quote((char[SHELL_QUOTED_SIZE]){ 0 }, path)
#define SHELL_QUOTED_SIZE 1024U
const char *shell_quote(char ret[static SHELL_QUOTED_SIZE], const char *path);
