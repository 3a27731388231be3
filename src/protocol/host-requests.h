/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The arguments of the methods of org.dhetcd1.Host, one struct for each. On the bus a request is a JSON object, whose
 * members have the names of the struct's. One table in host-requests.c serves both the writer and the reader.
 *
 * Every request may also have "job", "step", "timeout" in microseconds, and "by", the address of the job's host. A
 * struct owns nothing: it borrows from its caller, or from the JSON that it was read from. An argument that is absent
 * is NULL, false or 0.
 *
 * A `membership` says who is in the cluster, as deephaven/clients/membership.h describes. Its members stand beside the
 * request's own, so the reader sets it to the whole request. */

#include <stdbool.h>
#include <stdint.h>

#include "basic/json-util.h"

/* ---- what a host records of a job ---- */

typedef struct LockRequest {
        const char *coordinator; /* the address of the job's host */
        /* Kept as host/JOB/plan.json, with which another host can take the job over:
         * { "job": { "job", "kind", "nodes", "options", "uid", "user", "queued_usec" }, "plan": {…},
         *   "authorities": PEM, "revert": whether the job has succeeded and is being rolled back } */
        const json_t *plan;
        const char *instead_of; /* the job whose lock this one takes over, and gives back if it is rolled back */
        bool reopen;            /* the job has ended on the host, and is to be rolled back */
} LockRequest;

typedef struct UnlockRequest {
        const char *outcome; /* "succeeded" or "rolled-back"; a manual Unlock passes none */
} UnlockRequest;

typedef struct TakeLockRequest {
        const json_t *from; /* the addresses of the hosts that are lost */
        const char *coordinator;
} TakeLockRequest;

/* Either a package or a part of a backup, as Base64. */
typedef struct DeliverRequest {
        const char *package, *digest;
        const char *backup;
        int64_t offset;
} DeliverRequest;

/* ---- questions ---- */

typedef struct ScriptOutputRequest {
        const char *script; /* generate, unpackage-server, unpackage-client or enable */
} ScriptOutputRequest;

typedef struct TryConnectRequest {
        const json_t *urls;
} TryConnectRequest;

/* protocol/survey.h describes each argument, with its part of the answer. */
typedef struct SurveyRequest {
        const json_t *peers, *listen, *clients;
        const json_t *configure; /* a ConfigureRequest as JSON */
        const char *etcd, *etcd_user;
        bool package, cnf, stay;
} SurveyRequest;

/* ---- changes ---- */

typedef struct SetTimerRequest {
        const char *node;
        const json_t *schedule; /* NULL removes the timer */
} SetTimerRequest;

/* Starts the unit of a call that is to come with the same job, step and timeout. It changes nothing until then. */
typedef struct StandbyRequest {
        const char *method;
} StandbyRequest;

/* Runs config_generator.sh on copies. The package gets the present passwords and trusts the members. It is kept as
 * host/JOB/package/dh_etcd_config.tgz, and nothing else is changed. */
typedef struct GenerateRequest {
        const json_t *servers; /* addresses, in the order of the node numbers */
        const char *cluster_id;
        const json_t *membership;
} GenerateRequest;

/* Runs config_packager.sh on copies with the delivered package, and replaces the host's files by the result. */
typedef struct UnpackRequest {
        const char *number;     /* of the node in the package */
        const json_t *values;   /* of config.yaml: { KEY: s } */
        const json_t *settings; /* a member's answer to Settings */
        bool rehearsal;         /* the live client folders stay, and their future content is kept aside */
        const json_t *membership;
} UnpackRequest;

/* Edits the files of a host that has a configuration. */
typedef struct ConfigureRequest {
        bool check;           /* nothing is changed; a file that cannot be edited is an error, not a warning */
        const char *made;     /* the files that this earlier step has prepared are applied first */
        const json_t *values; /* of config.yaml: { KEY: s }; null removes the key */

        const char *peer_trust;   /* PEM, for the file with which the member verifies its peers */
        const char *client_trust; /* the same for client certificates */
        const char *trust;        /* of dhetcd 1.0: for both */

        const json_t *membership; /* the client folders and the package follow it */
        const json_t *clients;    /* the members' addresses, if a delivered package replaces the host's own */
        const char *without;      /* the address of the member that is removed */
        bool renew;               /* the host was not in the cluster, so its endpoints may have missed earlier jobs */

        const json_t *passwords;       /* after a restore: { FOLDER: { "user", "password" } } */
        const json_t *etcd_cluster_id; /* after a restore: { "from", "to" } in hexadecimal, for the files cluster_id */
} ConfigureRequest;

/* Runs enable_dh_etcd_systemd.sh on the host itself. */
typedef struct EnableRequest {
        int64_t stall_timeout; /* microseconds for which etcd may store no data; 0: the call's timeout */
} EnableRequest;

/* Makes an empty data directory that belongs to etcd and the group of DH_ADMIN_USER. */
typedef struct PrepareDataDirectoryRequest {
        bool move_aside; /* a directory that has data is moved aside instead of refused */
} PrepareDataDirectoryRequest;

/* Fills the data directory with a copy of the data that this step has moved aside. */
typedef struct FillDataDirectoryRequest {
        const char *snapshot; /* of dhetcd 1.0: instead restores the backup of this job, as a cluster of one member */
} FillDataDirectoryRequest;

typedef struct DefragmentRequest {
        bool check; /* etcd keeps running, and only the preconditions are checked */
} DefragmentRequest;

/* host/certificates/renew.h describes the phases. */
typedef struct RenewRequest {
        const char *phase;
        const char *number; /* of the member in the delivered package; NULL on a host without a member */
        const json_t *membership;
} RenewRequest;

/* Each action may be repeated:
 *
 *   stage           restores the delivered backup beside the present data
 *   block, unblock  keeps dh-etcd from being started, or allows it again
 *   swap            stops dh-etcd, and puts the staged data in place of the present data
 *   finish          records the job as the origin of this host's data, after which it cannot be undone
 *   start           finishes, unblocks and starts, if this host's copy of the plan says "decided" */
typedef struct RestoreRequest {
        const char *action;

        const char *sha256, *cluster, *token; /* for "stage": the backup's digest, and the arguments of etcdutl */
        int64_t bump;                         /* by how much the revision is raised */
        bool keep_used;                       /* an undo keeps restored data on which etcd has run */

        const char *kind;       /* for "finish" and "start": of the job */
        const json_t *left_out; /* the addresses of the members that take no part */
} RestoreRequest;

typedef struct ManageUnitRequest {
        const char *verb;    /* start, stop, restart, enable or disable */
        const json_t *alone; /* { "cluster": ID, "member": ID }: the only member is told to elect itself */
} ManageUnitRequest;

/* X(method, function). A method that is not listed has no arguments of its own. */
#define HOST_CHANGE_REQUESTS(X)                                                                                        \
        X(Generate, generate)                                                                                          \
        X(Unpack, unpack)                                                                                              \
        X(Configure, configure)                                                                                        \
        X(Enable, enable)                                                                                              \
        X(PrepareDataDirectory, prepare_data_directory)                                                                \
        X(FillDataDirectory, fill_data_directory)                                                                      \
        X(Defragment, defragment)                                                                                      \
        X(Renew, renew)                                                                                                \
        X(Restore, restore)                                                                                            \
        X(ManageUnit, manage_unit)

#define HOST_REQUESTS(X)                                                                                               \
        X(Lock, lock)                                                                                                  \
        X(Unlock, unlock)                                                                                              \
        X(TakeLock, take_lock)                                                                                         \
        X(Deliver, deliver)                                                                                            \
        X(ScriptOutput, script_output)                                                                                 \
        X(TryConnect, try_connect)                                                                                     \
        X(Survey, survey)                                                                                              \
        X(SetTimer, set_timer)                                                                                         \
        X(Standby, standby)                                                                                            \
        HOST_CHANGE_REQUESTS(X)

/* The writers return NULL if memory runs out or a string is not UTF-8. The result shares no JSON with the request, so
 * threads may write the same request. The readers refuse an argument of the wrong type with -EINVAL, and ignore one
 * that they do not know. */
#define DECLARE(method, function)                                                                                      \
        json_t *function##_request_write(const method##Request *request);                                              \
        int function##_request_read(const json_t *json, method##Request *ret, char **reterr) _must_check_;
HOST_REQUESTS(DECLARE)
#undef DECLARE

/* The request of any method. Only the member of that method is set; the others are empty. */
typedef struct HostRequest {
#define MEMBER(method, function) method##Request function;
        HOST_REQUESTS(MEMBER)
#undef MEMBER
} HostRequest;

int host_request_read(const char *method, const json_t *json, HostRequest *ret, char **reterr) _must_check_;
