/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cluster-status.h"

DEFINE_RECORD(MemberFigures, member_figures,
        FIELD(version),
        FIELD(db_size_in_use),
        FIELD(db_size),
        FIELD(raft_term),
        FIELD(raft_index),
        FIELD(raft_applied_index),
        FIELD(raft_lag),
        FIELD(certificate_expires_usec, .empty = EMPTY_NULL),
        FIELD(leader, .empty = EMPTY_NULL));

DEFINE_RECORD(MemberStatus, member_status,
        FIELD(id, .empty = EMPTY_NULL),
        FIELD(name, .empty = EMPTY_NULL),
        FIELD(address, .empty = EMPTY_NULL),
        FIELD(peer_url, .empty = EMPTY_NULL),
        FIELD(endpoint, .empty = EMPTY_NULL),
        FIELD(role),
        FIELD(health),
        FIELD(answers),
        FIELD(error, .empty = EMPTY_NULL),
        FIELD_RECORD(figures, member_figures, .flat = true));

DEFINE_RECORD(ClientsBehind, clients_behind, FIELD(host), FIELD(processes), FIELD(unknown_members), FIELD(text),
        FIELD(command));

DEFINE_RECORD(ClusterStatus, cluster_status,
        FIELD_LIST(members, member_status),
        FIELD(cluster_id, .empty = EMPTY_NULL),
        FIELD(leader, .empty = EMPTY_NULL),
        FIELD(voters),
        FIELD(healthy_voters),
        FIELD(working_voters),
        FIELD(quorum),
        FIELD(fault_tolerance),
        FIELD(lost),
        FIELD(login_refused),
        FIELD(alarms, .empty = EMPTY_NULL),
        FIELD(alarms_explained, .empty = EMPTY_NULL),
        FIELD(list),
        FIELD(list_error, .empty = EMPTY_NULL),
        FIELD(config_error),
        FIELD(foreign_endpoints),
        FIELD_LIST(clients_behind, clients_behind, .empty = EMPTY_OMIT));
