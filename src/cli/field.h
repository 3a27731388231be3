/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one layout of "LABEL: TEXT" in failures, jobs and findings. On a terminal, or with $COLUMNS, the text wraps with
 * a hanging indent, a command at its end gets a line of its own, and no command is broken. In a pipe a field is one
 * line. */

#include <stdio.h>

#define JOB_LABEL_WIDTH 14U

typedef struct FieldLayout {
        FILE *f;
        size_t label_width; /* labels are aligned to the right */
        size_t width;       /* 0: nothing is wrapped */
} FieldLayout;

/* `f` is stdout or stderr. */
FieldLayout field_layout(FILE *f, size_t label_width);

/* `layout` is a FieldLayout. An empty label continues the field before. `command` is NULL, or occurs in the text. */
void field_print(void *layout, const char *label, const char *text, const char *command);
