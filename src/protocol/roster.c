/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roster.h"

/* clang-format off */
DEFINE_RECORD(RosterHost, roster_host,
        FIELD(address),
        FIELD(hostname),
        FIELD(name),
        FIELD(number),
        FIELD(peer_url),
        FIELD(client_url),
        FIELD(member_id),
        FIELD(member),
        FIELD(lost),
        FIELD(leaves));

DEFINE_RECORD(RosterRecord, roster_record,
        FIELD(cluster_id),
        FIELD(election_timeout_usec),
        FIELD(baseline),
        FIELD_LIST(hosts, roster_host),
        FIELD(decided, .empty = EMPTY_OMIT));

DEFINE_RECORD(PortableJob, portable_job,
        FIELD(job),
        FIELD(kind),
        FIELD(nodes),
        FIELD(options),
        FIELD(uid, .absent = -1, .empty = EMPTY_OMIT),
        FIELD(user),
        FIELD(queued_usec));

DEFINE_RECORD(PortablePlan, portable_plan,
        FIELD(coordinator),
        FIELD_RECORD(job, portable_job),
        FIELD_RECORD(plan, roster_record),
        FIELD(authorities),
        FIELD(revert));
/* clang-format on */
