/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "history.h"

typedef enum Kinship {
        KIN_SAME,
        KIN_AHEAD,     /* the first history takes the place of the second */
        KIN_BEHIND,    /* the second takes the place of the first */
        KIN_SPLIT,     /* they are those of two clusters that were one */
        KIN_UNRELATED, /* they are those of two installations */
} Kinship;

/* A pure function, which reads no time. Swapping the histories swaps KIN_AHEAD and KIN_BEHIND. */
int history_compare(const History *a, const History *b, Kinship *ret) _must_check_;
