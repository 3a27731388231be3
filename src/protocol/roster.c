/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roster.h"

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
        FIELD(examined_cluster_id, .empty = EMPTY_OMIT),
        FIELD(election_timeout_usec),
        FIELD(baseline),
        FIELD_LIST(hosts, roster_host),
        FIELD(entry),
        FIELD(notes),
        FIELD(decided, .empty = EMPTY_OMIT));

DEFINE_RECORD(PortablePlan, portable_plan,
        FIELD(coordinator),
        FIELD_RECORD(job, job_order),
        FIELD_RECORD(plan, roster_record),
        FIELD(authorities),
        FIELD(revert),
        FIELD_RECORD(reverted_by, requester));
