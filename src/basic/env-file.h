/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reads files of variables as systemd reads an EnvironmentFile=. os-release(5) has the same syntax. */

#include "string-util.h"

typedef struct EnvLine {
        const char *start, *end; /* in the text, without the indentation and the line break */
        char *name;              /* the whole line if it has no "=" */
        char *value;             /* without quotes and escapes; NULL without "=", or if a quote is not closed */
        bool open_quote;         /* the line then extends to the end of the text */
} EnvLine;

void env_line_done(EnvLine *line);

/* Moves to the next line that is neither empty nor a comment. Start with an empty EnvLine. Returns false at the end. */
bool env_file_next(const char *text, EnvLine *line);

/* Returns the last value that the text gives the variable, or NULL. Caller frees. */
char *env_file_get(const char *text, const char *name);
