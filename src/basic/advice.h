/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Hints and evidence, as arguments of fail() or error_new(). error.h has an example. */

#include "error.h"

/* Each of these makes one hint. Write its text as a sentence with a capital letter and without a full stop.
 *
 *      advise_text("Free %u MiB", 80)                     Free 80 MiB
 *      advise("To list the jobs, run", "dhetcd list")     To list the jobs, run: dhetcd list
 *      advise_on("10.0.0.2", "Run", "dhetcd rescue")      Run on 10.0.0.2: dhetcd rescue
 *      advise("Run", "ls %s", "/opt/my files")            Run: ls '/opt/my files'
 *
 * In a command, each "%s" is one word, and is quoted for the shell where necessary, also between single quotes. Use
 * SHELL_TEXT for a part that consists of several words. The format "%s" alone takes a complete command. */
#define SHELL_TEXT "%-s"
Advice *advise_text(const char *format, ...) _printf_(1, 2) _must_check_;
#define advise(purpose, ...) advise_on(/* host= */ NULL, purpose, __VA_ARGS__)
Advice *advise_on(const char *host, const char *purpose, const char *command, ...) _printf_(3, 4) _must_check_;

/* The two hints that most errors about the cluster give. */
#define advise_doctor() advise("To diagnose the cluster, run", "dhetcd doctor")
#define advise_members() advise("To list the members, run", "dhetcd cluster")
Advice *advise_hint(const Hint *hint) _must_check_;

/* Combines two pieces of advice, and frees them. Either may be NULL. */
Advice *advice_join(Advice *first, Advice *second) _must_check_;

/* Returns the hints and the evidence of an error without its causes; NULL for NULL. */
Advice *advice_of(const Error *error) _must_check_;

/* These keep the output of another program as evidence, and insert one line of it for a "%s", in quotation marks.
 * quote_lines() inserts `shown`, or the last line if that is NULL. */
Phrase *quote(const char *host, const char *source, const char *line) _must_check_;
Phrase *quote_lines(const char *host, const char *source, char *const *lines, const char *shown) _must_check_;

/* Returns the last lines of a program's output that are not empty, or NULL. The caller frees them. */
char **output_last_lines(const char *output);

/* Like quote_lines() for the end of a program's output, of which it inserts the last three lines. */
Phrase *quote_output(const char *source, const char *output) _must_check_;

/* Returns words without data, for a place in a message that may also take another phrase. */
#define plain_phrase(words) as_phrase(error_copy(PLAIN(words)))

/* Takes ownership of an error, so that it is freed by the message in which it stands. */
static inline Phrase *as_phrase(Error *error) {
        return (Phrase *) error;
}

/* Formats a purpose that has arguments. The result is valid until the block ends. */
#define PURPOSE(...) purpose_format((char[PURPOSE_SIZE]){ 0 }, __VA_ARGS__)
const char *purpose_format(char ret[static PURPOSE_SIZE], const char *fmt, ...) _printf_(2, 3);

/* Returns text from a host or etcd if it is safe to paste into a shell, else `otherwise`. */
const char *shell_word(const char *s, const char *otherwise);

/* Quotes a path as one word of a command; "PATH" if it is too long. The result is valid until the block ends. */
#define SHELL_QUOTED(path) shell_quote((char[SHELL_QUOTED_SIZE]){ 0 }, path)
#define SHELL_QUOTED_SIZE 1024U
const char *shell_quote(char ret[static SHELL_QUOTED_SIZE], const char *path);

/* Returns a user name as one word of a command, or `otherwise` if it is NULL or not valid. The result is valid until
 * the block ends. */
#define SHELL_USER(name, otherwise) shell_user((char[SHELL_QUOTED_SIZE]){ 0 }, name, otherwise)
const char *shell_user(char ret[static SHELL_QUOTED_SIZE], const char *name, const char *otherwise);

/* Returns a path that a host has reported, with quotes only where they are needed. Returns `otherwise` if the path
 * is NULL or not absolute. */
#define SHELL_PATH(path, otherwise) shell_path((char[SHELL_QUOTED_SIZE]){ 0 }, path, otherwise)
const char *shell_path(char ret[static SHELL_QUOTED_SIZE], const char *path, const char *otherwise);
