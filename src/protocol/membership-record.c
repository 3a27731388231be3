/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "membership-record.h"

DEFINE_RECORD(NodeRecord, node_record,
        FIELD(address),
        FIELD(url),
        FIELD(names),
        FIELD(joins),
        FIELD_RECORD(tls, tls_facts));

DEFINE_RECORD(MembershipRecord, membership_record,
        FIELD_LIST(members, node_record, .empty = EMPTY_OMIT),
        FIELD_LIST(left, node_record, .empty = EMPTY_OMIT),
        FIELD(certificates_known));
