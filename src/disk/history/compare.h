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

bool entries_share_member(const HistoryEntry *a, const HistoryEntry *b);

/* Returns whether the offered history is that of the host's own installation: each change of its members keeps one of
 * them or is their handover, back to a common entry, or to a member that the host knows by its own history or its
 * initial-cluster. A copy of a cluster at other addresses has the original's entries, but none of its members. */
bool history_is_from_within(const History *offer, const History *own, const char *address, char *const *configured);

/* Returns whether the member `self` of the offered history took part in the addition of the member `added`, although
 * neither its own history nor its initial-cluster knows of that. Its machine's disk is then older than the addition.
 * Both hosts are of the offer's last entry, and may be NULL. */
bool history_lacks_addition(const History *offer, const History *own, const EntryHost *self, const EntryHost *added,
                            char *const *configured);
