/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The cluster as "dhetcd cluster" shows it; dhetcd-json(5) explains the members. IDs are hexadecimal, or NULL. */

#include "basic/record.h"

typedef struct MemberFigures {
        const char *version;
        uint64_t db_size_in_use, db_size;
        uint64_t raft_term, raft_index, raft_applied_index, raft_lag;
        const char *leader;
        int64_t certificate_expires_usec; /* 0: unknown */
} MemberFigures;
DECLARE_RECORD_PART(MemberFigures, member_figures);

typedef struct MemberStatus {
        const char *id, *name, *address, *peer_url, *endpoint;
        const char *role, *health;
        bool answers;
        const char *error;
        const MemberFigures *figures; /* valid if it answers */
} MemberStatus;
DECLARE_RECORD_PART(MemberStatus, member_status);

/* The processes of a host that began before these voters were added. */
typedef struct ClientsBehind {
        const char *host;
        char *const *processes, *const *unknown_members;
        const char *text, *command;
} ClientsBehind;
DECLARE_RECORD_PART(ClientsBehind, clients_behind);

typedef struct ClusterStatus {
        Pool *pool;
        MemberStatus *members;
        size_t n_members;
        const char *cluster_id, *leader;
        unsigned voters, healthy_voters, working_voters, quorum, fault_tolerance;
        bool lost, login_refused;
        const char *alarms, *alarms_explained;
        const char *list, *list_error;
        const char *config_error; /* why the config.yaml of this host cannot be read */
        char *const *foreign_endpoints;
        ClientsBehind *clients_behind;
        size_t n_clients_behind;
} ClusterStatus;
DECLARE_RECORD(ClusterStatus, cluster_status);

/* The health of a member that accepts connections, but whose certificate cannot be verified at the moment. */
#define HEALTH_NOT_CHECKED "not checked"
