/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Compares the auth revisions of two members while clients may be changing users and roles.
 *
 * Each member counts those changes itself, so a change that one member lacks leaves a lasting offset between the two
 * revisions. The members cannot be read at the same raft index. However, a revision never decreases, so two readings in
 * a known order limit the offset on one side, and the limit is exact if nothing has changed between them. */

#include "gather.h"

/* The limits of the second member's revision minus that of the first. */
typedef struct AuthOffset {
        int64_t low, high;
} AuthOffset;
#define AUTH_OFFSET_UNKNOWN ((AuthOffset){ INT64_MIN, INT64_MAX })

/* Adds two readings, of which one member's was taken at the same raft index as the other's, or at a later one. */
void auth_offset_narrow(AuthOffset *offset, uint64_t first, uint64_t second, bool second_is_later);

static inline bool auth_offset_is_exact(const AuthOffset *offset) {
        return offset->low >= offset->high;
}

/* Returns the offset within the limits that is closest to 0. Any other value than 0 proves a difference. */
int64_t auth_offset_proven(const AuthOffset *offset);

/* Reads the two endpoints in turn until the offset is exact, for a few seconds at most. For `use_raft`, see
 * etcd_auth_revision(). */
int auth_offset_measure(const Inspector *in, const char *first, const char *second, bool use_raft, AuthOffset *offset,
                        Error **reterr) _must_check_;
