/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stddef.h>

/* Finds the candidate that a mistyped word was most likely meant to be. */
typedef struct Suggestion {
        const char *word;
        const char *best; /* NULL while no candidate is near enough */
        size_t distance;
} Suggestion;

void suggestion_consider(Suggestion *s, const char *candidate);
