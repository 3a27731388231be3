/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Who is in the cluster and who has left it, as a job tells a host. The members stand beside those of a request. */

#include "host-facts.h"

typedef struct NodeRecord {
        const char *address;
        const char *url;    /* its client URL; NULL: the usual port at the address */
        char *const *names; /* other hosts by which endpoints name it */
        bool joins;
        const TlsFacts *tls;
} NodeRecord;
DECLARE_RECORD_PART(NodeRecord, node_record);

typedef struct MembershipRecord {
        Pool *pool;
        NodeRecord *members, *left;
        size_t n_members, n_left;
        bool certificates_known; /* every member has `tls`, so certificates that none needs may be dropped */
} MembershipRecord;
DECLARE_RECORD(MembershipRecord, membership_record);
