/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* etcd's IDs of a member and of its cluster; 0: unknown. Together with an address they name one member. */
typedef struct MemberIdentity {
        uint64_t cluster_id, member_id;
} MemberIdentity;

/* A job without a quorum may learn only the cluster's ID. The member list then has to show that the host was not added
 * again. */
static inline bool identity_matches(const MemberIdentity *named, const MemberIdentity *data) {
        return named->cluster_id != 0 && data->cluster_id == named->cluster_id &&
               (named->member_id == 0 || data->member_id == named->member_id);
}
