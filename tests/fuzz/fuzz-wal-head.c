/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd's account writes the log, and root reads its head. */

#include "disk/wal-head.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        MemberIdentity identity = wal_parse_identity(data, size);

        MUST((identity.cluster_id == 0) == (identity.member_id == 0));
        return 0;
}
