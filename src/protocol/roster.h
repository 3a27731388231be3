/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts of a job, as they are stored. */

#include "basic/record.h"
#include "job-record.h"

typedef struct RosterHost {
        const char *address, *hostname;
        const char *name; /* of its member */
        unsigned number;  /* of the node; 0: the host is no node */
        const char *peer_url, *client_url;
        uint64_t member_id;
        bool member, lost, leaves;
} RosterHost;
DECLARE_RECORD_PART(RosterHost, roster_host);

/* jobs/JOB/plan.json, on the job's host. */
typedef struct RosterRecord {
        Pool *pool;
        const char *cluster_id;       /* the vendor's */
        uint64_t examined_cluster_id; /* etcd's, before the job; 0: unknown */
        uint64_t election_timeout_usec;
        const json_t *baseline; /* { KEY: true }: the findings from before the job */
        const RosterHost *hosts;
        size_t n_hosts;
        bool decided;        /* the job goes forward, whoever recovers it */
        const char *entry;   /* of the history, on which the job builds; NULL until it has all its locks */
        const json_t *notes; /* those of the job's notes that a host needs to take it over */
} RosterRecord;
DECLARE_RECORD(RosterRecord, roster_record);

/* host/JOB/plan.json, on every host that the job has locked: with it another host can take the job over. */
typedef struct PortablePlan {
        Pool *pool;
        const char *coordinator;
        JobOrder job;
        RosterRecord plan;
        const char *authorities;      /* PEM: what the job's etcd client trusts */
        bool revert;                  /* the job had succeeded, and is being rolled back */
        const Requester *reverted_by; /* who has requested that rollback, even while it is only being checked */
} PortablePlan;
DECLARE_RECORD(PortablePlan, portable_plan);

/* Returns who has requested the job's rollback if there is one, and otherwise the job. */
static inline Requester portable_plan_requester(const PortablePlan *plan) {
        return plan->reverted_by ? *plan->reverted_by : job_order_requester(&plan->job);
}
