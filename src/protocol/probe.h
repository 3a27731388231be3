/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What dhetcdd asks of a worker that changes nothing, and the answers, which it passes on to its caller. */

#include "basic/record.h"
#include "cluster-status.h"
#include "finding.h"
#include "forecast.h"
#include "job-options.h"

/* The flags of the bus method Plan. */
#define PLAN_TRY_SCRIPTS UINT64_C(1) /* It also tries the Deephaven scripts. */
#define PLAN_BRIEF UINT64_C(2)       /* General risks and optional preparation are remarks, which are not printed. */

/* Each message about that trial starts with these words. */
#define SCRIPT_TRIAL "The trial of the Deephaven scripts"

/* An empty request asks for the status of the cluster. */
typedef struct ProbeRequest {
        Pool *pool;
        bool doctor;
        bool members_only; /* no host is asked about its processes */
        bool backups;      /* the answer is a Catalog */

        const char *resolve; /* the name of a node */
        bool member;         /* it may be a member's name */

        const char *record_cnf; /* an installer directory; the answer is a CnfRecordAnswer */

        bool clocks; /* compares this host's clock with those of `nodes` and the members; the answer is a ClockAnswer */

        bool approval; /* only checks the job's option "scheduled-cnf"; the answer is an empty object */

        const char *kind; /* of the job whose plan is wanted */
        char *const *nodes;
        JobOptions options;
        bool try_scripts;
        bool brief; /* see PLAN_BRIEF */
} ProbeRequest;
DECLARE_RECORD(ProbeRequest, probe_request);

/* A failure takes the place of any of the answers below. */
typedef struct ProbeFailure {
        const char *error;
        const Error *problem;
} ProbeFailure;
DECLARE_RECORD_PART(ProbeFailure, probe_failure);

/* The first function returns NULL if the answer is not a failure. Caller frees. */
Error *probe_failure_error(const json_t *answer);
json_t *probe_failure_of(const Error *error);

typedef struct ResolveAnswer {
        Pool *pool;
        const char *address;
} ResolveAnswer;
DECLARE_RECORD(ResolveAnswer, resolve_answer);

typedef struct ClockAnswer {
        Pool *pool;
        const char *host;  /* a host whose clock contradicts this one's, or NULL */
        int64_t skew_usec; /* how far the clock of that host is ahead */
} ClockAnswer;
DECLARE_RECORD(ClockAnswer, clock_answer);

typedef struct CnfRecordAnswer {
        Pool *pool;
        const char *record; /* see cnf_record_directory() */
} CnfRecordAnswer;
DECLARE_RECORD(CnfRecordAnswer, cnf_record_answer);

/* A setting in which two versions of cluster.cnf differ. */
typedef struct CnfChange {
        const char *node;      /* its name; NULL for a general setting */
        const char *setting;   /* without the prefix DH_NODE_n_ */
        const char *from, *to; /* NULL if that version lacks the setting */
        bool membership;       /* the change only makes a node an etcd node, or undoes that */
        bool drops_etcd_node;  /* no field: an etcd node is deleted, with any other roles that it has */
} CnfChange;
DECLARE_RECORD_PART(CnfChange, cnf_change);

typedef struct ClusterAnswer {
        Pool *pool;
        const ClusterStatus *cluster;
} ClusterAnswer;
DECLARE_RECORD(ClusterAnswer, cluster_answer);

typedef struct NewestBackup {
        const char *host, *job;
        uint64_t usec;
        bool verified;
} NewestBackup;
DECLARE_RECORD_PART(NewestBackup, newest_backup);

typedef struct DatabaseSize {
        const char *member;
        uint64_t bytes, quota; /* the second is 0 if there is none, or the member does not tell */
} DatabaseSize;
DECLARE_RECORD_PART(DatabaseSize, database_size);

typedef struct CertificateEnd {
        const char *host, *name;
        int64_t usec;
} CertificateEnd;
DECLARE_RECORD_PART(CertificateEnd, certificate_end);

/* What a monitor needs beside the findings. */
typedef struct DoctorFigures {
        DatabaseSize *databases;
        size_t n_databases;
        CertificateEnd *certificates;
        size_t n_certificates;
        char *const *silent_hosts;
        bool job_runs;          /* so findings may be passing ones */
        bool schedules_skipped; /* a pending schedule was not examined to its end */
        bool timers;            /* a host has the timer of the backup or of the doctor enabled */
} DoctorFigures;
DECLARE_RECORD_PART(DoctorFigures, doctor_figures);

typedef struct DoctorAnswer {
        Pool *pool;
        FindingRecord *findings;
        size_t n_findings;
        const NewestBackup *backup;   /* NULL: no host has one */
        const ClusterStatus *cluster; /* NULL: no member is known */
        const DoctorFigures *figures;
} DoctorAnswer;
DECLARE_RECORD(DoctorAnswer, doctor_answer);

typedef struct PlanAnswer {
        Pool *pool;
        const ClusterStatus *cluster; /* may be NULL */
        const Forecast *forecast;     /* valid unless the job would be refused */
        bool refused;
        const Error *problem; /* why the job would be refused; `cause` repeats its text */
        const char *cause;
        char *const *nodes;
        char *const *hazards;
        char *const *hazard_commands; /* the commands that occur in the hazards */
        char *const *remarks;         /* those of the hazards that ask nothing of the reader, and are not printed */
        char *const *without_etcd;    /* the nodes that lack etcd or its account, if nothing else refuses the job */
        const char *installs;         /* the version of Deephaven that the job's installer brings, or NULL */
        const char *cuts_off;         /* the hazard that lists the processes which a renewal may cut off, or NULL */
        char *const *lost_roles;      /* the roles in cluster.cnf that the site loses with a replaced host */
        const CnfChange
                *pending_changes; /* between the installed cluster.cnf and the one that the installer will get */
        size_t n_pending_changes;
} PlanAnswer;
DECLARE_RECORD(PlanAnswer, plan_answer);
