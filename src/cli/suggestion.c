/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "suggestion.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#define WORD_MAX 32U
#define SAME_BEGINNING 3U

/* Counts the letters that must be added, dropped, changed or swapped with their neighbour. */
static size_t edit_distance(const char *a, const char *b) {
        size_t n = strlen(a), m = strlen(b), d[WORD_MAX + 1][WORD_MAX + 1] = {};

        assert(n <= WORD_MAX && m <= WORD_MAX);

        for (size_t i = 0; i <= WORD_MAX; i++)
                d[i][0] = d[0][i] = i;

        for (size_t i = 1; i <= n; i++)
                for (size_t j = 1; j <= m; j++) {
                        size_t changed = d[i - 1][j - 1] + (tolower((unsigned char) a[i - 1]) != b[j - 1]);

                        d[i][j] = MIN(d[i - 1][j], d[i][j - 1]) + 1;
                        d[i][j] = MIN(d[i][j], changed);
                        if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                                d[i][j] = MIN(d[i][j], d[i - 2][j - 2] + 1);
                }
        return d[n][m];
}

void suggestion_consider(Suggestion *s, const char *candidate) {
        size_t distance;

        if (strlen(s->word) > WORD_MAX || strlen(candidate) > WORD_MAX)
                return;

        distance = edit_distance(s->word, candidate);
        if (distance > strlen(candidate) / 3 && strncmp(s->word, candidate, SAME_BEGINNING) != 0)
                return;
        if (s->best && distance >= s->distance)
                return;

        s->best = candidate;
        s->distance = distance;
}
