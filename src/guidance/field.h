/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The one layout of "LABEL: TEXT" in failures, jobs and findings. With a width the text wraps with a hanging indent, a
 * command at its end gets a line of its own, and no command is broken. Without one a field is one line. */

#include <stdio.h>

#include "protocol/finding.h"

#define JOB_LABEL_WIDTH 14U
#define FINDING_LABEL_WIDTH 6U
#define MAIL_WIDTH 78U

typedef struct FieldLayout {
        FILE *f;
        size_t label_width;    /* labels are aligned to the right */
        size_t width;          /* 0: nothing is wrapped */
        char *const *commands; /* those that may occur in any field; may be NULL */
} FieldLayout;

/* `layout` is a FieldLayout. An empty label continues the field before. `command` is NULL, or occurs in the text. */
void field_print(void *layout, const char *label, const char *text, const char *command);

/* Prints only the text of a field, after the caller has printed `indent` columns of the first line. */
void field_print_text(const FieldLayout *layout, size_t indent, const char *text, const char *command);

/* Prints what the doctor has observed. */
void field_print_evidence(const FieldLayout *layout, const FindingRecord *f);

/* Prints the finding's command, with the host on which to type it. */
void field_print_fix(const FieldLayout *layout, const FindingRecord *f);
