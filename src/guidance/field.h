/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one layout of "LABEL: TEXT" in failures, jobs and findings. With a width the text wraps with a hanging indent, a
 * command at its end gets a line of its own, and no command is broken. Without one a field is one line. */

#include <stdio.h>

#include "basic/error.h"

#define JOB_LABEL_WIDTH 14U
#define FINDING_LABEL_WIDTH 6U
#define MAIL_WIDTH 78U
#define SHELL_COMMENT " # "

typedef struct FieldLayout {
        FILE *f;
        size_t label_width;    /* labels are aligned to the right */
        size_t width;          /* 0: nothing is wrapped */
        char *const *commands; /* those that may occur in any field; may be NULL */
} FieldLayout;

/* `layout` is a FieldLayout. An empty label continues the field before. `command` is NULL, or occurs in the text. */
void field_print(void *layout, const char *label, const char *text, const char *command);

/* Starts a field, and returns the `indent` for the next two functions. */
size_t field_print_label(const FieldLayout *layout, const char *label);

/* These print the rest of a field, after `indent` columns of its first line. `comment` may be NULL. */
void field_print_text(const FieldLayout *layout, size_t indent, const char *text, const char *command,
                      const char *comment);
void field_print_hint(const FieldLayout *layout, size_t indent, const char *lead, const Hint *hint);

/* A terminal breaks a long line in the middle of a word. A newline would break a command that somebody pastes, so this
 * fills the row with spaces instead, and the line stays one line. Quoted words stay together. Caller frees. */
char *text_keep_words(const char *text, size_t width);
