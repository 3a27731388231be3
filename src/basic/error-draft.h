/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Collects the parts of an Error and packs them into one allocation. Only the error functions in this directory use
 * this. A draft copies everything that is added to it, applies the limits of error.h, and drops repetitions. */

#include "error.h"
#include "pool.h"

typedef struct ErrorDraft {
        Pool *pool;
        size_t size; /* at least the size of all strings */

        const char *host;
        bool several_hosts;
        Reason reasons[REASONS_MAX];
        size_t n_reasons;
        Quotation evidence[QUOTATIONS_MAX];
        char *lines[QUOTATIONS_MAX][QUOTED_LINES_MAX + 1];
        size_t n_evidence;
        Hint hints[HINTS_MAX];
        size_t n_hints;

        const char *text;
} ErrorDraft;

/* An empty text adds nothing. */
void draft_add_reason(ErrorDraft *d, const char *text, const char *host);
void draft_add_hint(ErrorDraft *d, const Hint *hint);

/* The first adds the host, evidence and hints of an error. The second also adds its causes. */
void draft_add_details(ErrorDraft *d, const Error *from);
void draft_add_error(ErrorDraft *d, const Error *from);

/* Shortens the causes so that they have at most `max` bytes together. */
void draft_limit_reasons(ErrorDraft *d, size_t max);

/* These release the draft and return the error. The first derives its text from the parts. The second takes the text
 * as it is, so that a stored error reads as it was written. */
Error *draft_finish(ErrorDraft *d);
Error *draft_finish_as(ErrorDraft *d, const char *text);
